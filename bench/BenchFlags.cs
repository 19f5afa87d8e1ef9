using MesosOrleans.Flags;

namespace MesosOrleans.Bench;

/// <summary>The flags of the benches. They are read from the command line alone: <c>MESOS_RESOURCES</c> and the like in the environment are for others.</summary>
internal static class BenchFlags
{
    public static readonly Flag<int?> TaskCount = Flag.OptionalValue(
        "count", FlagKinds.Integer(1, 100_000_000, 1), "How many tasks are measured; left out: 100000 of kind noop, which take some seconds, 10000 of others.").FromCommandLineOnly();

    public static readonly Flag<int> AgentCount = Count(10_000, "How many emulated agents register.");

    public static readonly Flag<int> ProcessCount = Count(500, "How many processes of each sort.");

    public static readonly Flag<int> OfferCount = Count(200, "How many first offers and how many re-offers.");

    public static readonly Flag<int> Agents = Flag.Integer("agents", 2, "How many agents run the tasks.", min: 1).FromCommandLineOnly();

    public static readonly Flag<bool> Secure = Flag.Bool(
        "secure", false, "Switches everything on: agents, framework and HTTP are authenticated, rules are asked about each task, and all speak TLS.").FromCommandLineOnly();

    public static readonly Flag<string> Kind = Flag.Choice(
        "kind", "noop", "noop: emulated agents, the masters alone are measured; executor: real agents and an executor that ends each task at once; command: real agents run 'true'.", "noop", "executor", "command")
        .FromCommandLineOnly();

    public static readonly Flag<int> Silos = Flag.Integer("silos", 1, "How many silos are the masters; several share a PostgreSQL server that the bench starts.", min: 1, max: 9).FromCommandLineOnly();

    public static readonly Flag<bool> Checkpoint = Flag.Bool("checkpoint", false, "The framework checkpoints: its agents write down what they do.").FromCommandLineOnly();

    public static readonly Flag<string> Api = Flag.Choice(
        "api", "sdk", "sdk: the tasks of a scheduler in C#; http: the same besides by the HTTP API, in JSON and in protobuf.", "sdk", "http").FromCommandLineOnly();

    public static readonly Flag<int> InFlight = Flag.Integer("in-flight", 256, "How many tasks run at once at most.", min: 1).FromCommandLineOnly();

    public static readonly Flag<int?> WarmUp = Flag.OptionalValue(
        "warm-up", FlagKinds.Integer(2, 10_000_000, 1000), "How many tasks run before those that are measured, so that silo and agents are compiled for what they do; left out: 50000 of kind noop, else 2000 for each agent.")
        .FromCommandLineOnly();

    public static readonly Flag<decimal?> Rate = Flag.OptionalValue(
        "rate", FlagKinds.Number(0.1m, 1_000_000m, 500m), "Tasks per second of an open loop; latency then counts from the intended time of a launch.")
        .FromCommandLineOnly();

    public static readonly Flag<int> Tick = Flag.Integer(
        "tick", 4, "An open loop launches what has become due every so many milliseconds, together; the timers of many kernels know no less than 4.", min: 1).FromCommandLineOnly();

    public static readonly Flag<bool> Floor = Flag.Bool(
        "floor", false, "Measures also what a bare call and a bare push cost the silo: the least that a batch of tasks can cost. One silo, not secure.").FromCommandLineOnly();

    public static readonly Flag<int> SlaveCount = Flag.Integer("slaves", 50_000, "How many slaves the registry gets.", min: 2_000).FromCommandLineOnly();

    public static readonly Flag<int> Replicas = Flag.Integer(
        "replicas", 0, "How many PostgreSQL servers are started to keep the log; 0: the log is a file, the embedded default.", min: 0, max: 9)
        .FromCommandLineOnly();

    public static readonly FlagSet Registrar = new(
        "mesos bench registrar", "Admits, readmits, recovers and removes slaves, and measures how long one change takes.", [SlaveCount, Replicas]);

    public static readonly Flag<int> AllocatedSlaves = Flag.Integer("slaves", 10_000, "How many slaves are offered.", min: 2).FromCommandLineOnly();

    public static readonly Flag<int> Frameworks = Flag.Integer("frameworks", 200, "How many frameworks want them.", min: 2).FromCommandLineOnly();

    public static readonly Flag<int> RoleCount = Flag.Integer("roles", 20, "How many roles the frameworks have, of different weights.", min: 1).FromCommandLineOnly();

    public static readonly Flag<int> Allocations = Flag.Integer("allocations", 20, "How many allocations of all slaves are timed.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Allocator = new(
        "mesos bench allocator", "Allocates a whole cluster, each framework refusing half of the slaves, and measures one allocation.",
        [AllocatedSlaves, Frameworks, RoleCount, Allocations]);

    public static readonly Flag<int> StateSlaves = Flag.Integer("slaves", 10_000, "How many emulated slaves there are.", min: 1).FromCommandLineOnly();

    public static readonly Flag<int> StateTasks = Flag.Integer("tasks", 100_000, "How many tasks run on them.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet State = new(
        "mesos bench state", "Reads /master/state.json of a large cluster, and measures its time, the silo's memory, and how long a scheduler waits meanwhile.",
        [StateSlaves, StateTasks]);

    public static readonly Flag<int> Rounds = Flag.Integer("rounds", 20, "How many silos are killed.", min: 1).FromCommandLineOnly();

    public static readonly Flag<bool> Verbose = Flag.Bool("verbose", false, "Says on standard error how it goes, while it runs.")
        .FromCommandLineOnly();

    public static readonly Flag<int> FailoverSlaves = Flag.Integer("slaves", 0, "Emulated slaves that are there beside the real ones.", min: 0).FromCommandLineOnly();

    public static readonly Flag<int> FailoverTasks = Flag.Integer("tasks", 0, "Tasks that run on the emulated slaves.", min: 0).FromCommandLineOnly();

    public static readonly FlagSet Failover = new(
        "mesos bench failover", "Kills the silo that leads, again and again, and measures how soon there are offers and admissions again, and all slaves.",
        [Rounds, FailoverSlaves, FailoverTasks, Verbose]);

    public static readonly Flag<int> ChaosSeconds = Flag.Integer("seconds", 120, "For how long something is killed.", min: 1).FromCommandLineOnly();

    public static readonly Flag<int?> Seed = Flag.OptionalValue(
        "seed", FlagKinds.Integer(0, int.MaxValue, 1), "Decides what is killed, and in which order; drawn and printed if it is left out.").FromCommandLineOnly();

    public static readonly FlagSet Examples = new(
        "mesos bench examples", "Kills silos, agents, the two examples and what they run, and measures how soon the service is whole again and whether each job ran to success once.",
        [ChaosSeconds, Seed, Verbose]);

    public static readonly FlagSet Tasks = new(
        "mesos bench tasks", "Launches tasks and measures how many end in a second, and how soon they run.",
        [TaskCount, Silos, Agents, Kind, Api, InFlight, WarmUp, Rate, Tick, Floor, Checkpoint, Secure, IsolationFlags.Isolation]);

    public static readonly Flag<int> Seconds = Flag.Integer("seconds", 10, "How long it is measured.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Isolation = new(
        "mesos bench isolation", "Measures how much of a processor hogs get under cgroups/cpu; needs root.", [Seconds]);

    public static readonly FlagSet Flood = new(
        "mesos bench flood", "Measures what a framework notices, and what memory the silo takes, while another one floods the masters.", [Seconds]);

    public static readonly Flag<int> SleeperCount = Count(1_000, "How many tasks sleep.");

    public static readonly FlagSet Idle = new(
        "mesos bench idle", "Measures the memory of an agent without tasks, and with its launchers while tasks sleep.", [SleeperCount]);

    public static readonly Flag<int> RunningTasks = Flag.Integer("tasks", 500, "How many tasks run while the agent is killed.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet AgentRestart = new(
        "mesos bench agent-restart", "Kills an agent with running tasks, starts it again, and measures how soon it has all of them back.", [RunningTasks]);

    public static readonly Flag<int> ContainerCount = Count(100, "How many tasks run in containers, one after the other.");

    public static readonly Flag<string> Backend = Flag.Choice(
        "backend", "docker", "docker, runc: the project's containerizer program with this; external-noop: one that only starts mesos-executor.", "docker", "runc", "external-noop")
        .FromCommandLineOnly();

    public static readonly FlagSet Containers = new(
        "mesos bench containers", "Measures how soon tasks run in containers, and the same containers by hand; needs root.", [Backend, ContainerCount]);

    public static readonly Flag<int> WaitingFrameworks = Flag.Integer("frameworks", 0, "How many frameworks are subscribed meanwhile, and keep what they are offered.", min: 0).FromCommandLineOnly();

    public static readonly Flag<bool> FloorOfSlaves = Flag.Bool(
        "floor", false, "Registers nobody: each agent makes one call, which makes its slave's grain and does nothing else. The least that registering can take.").FromCommandLineOnly();

    public static readonly FlagSet Slaves = new("mesos bench slaves", "Registers emulated agents, all at once.", [AgentCount, Replicas, WaitingFrameworks, FloorOfSlaves]);

    public static readonly FlagSet Memory = new("mesos bench memory", "Measures what a silo keeps for an idle slave, a running task and an ended one.", [StateSlaves, StateTasks]);

    public static readonly Flag<bool> Quick = Flag.Bool("quick", false, "Takes less time: smaller sizes and fewer rounds, whose figures are not held against the aims.").FromCommandLineOnly();

    public static readonly FlagSet Rules = new("mesos bench rules", "Measures the rules that run for each task, offer and registration one by one.", [Quick]);

    public static readonly Flag<string?> Output = Flag.Text("output", "A file for the figures of all benches, in JSON.").FromCommandLineOnly();

    public static readonly Flag<int> Runs = Flag.Integer("runs", 1, "How often each bench runs; the medians are shown.", min: 1).FromCommandLineOnly();

    public static readonly Flag<string?> Only = Flag.Text(
        "only", "Runs those benches alone whose command lines begin like this; several with commas, such as 'tasks,slaves --count=5000'.").FromCommandLineOnly();

    public static readonly FlagSet All = new("mesos bench all", "Runs all benches one after the other and prints what came out beside what is aimed at.", [Quick, Runs, Only, Output]);

    public static readonly Flag<int> BusySlaves = Flag.Integer("slaves", 50_000, "How many slaves always run a task.", min: 1).FromCommandLineOnly();

    public static readonly Flag<int> BusyFrameworks = Flag.Integer("frameworks", 200, "How many frameworks launch them.", min: 1).FromCommandLineOnly();

    public static readonly Flag<int> BusySeconds = Flag.Integer("seconds", 300, "How long it is measured.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Launches = new(
        "mesos bench launches", "Keeps every slave of a large cluster busy with tasks of 30 s, and measures how soon tasks run.", [BusySlaves, BusyFrameworks, BusySeconds, Verbose]);

    public static readonly Flag<int> Minutes = Flag.Integer("minutes", 30, "How long it lasts.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Soak = new(
        "mesos bench soak", "Runs tasks steadily while silos and agents are killed, and measures whether anything of the silo that stays grows.", [Minutes, Verbose]);

    public static readonly Flag<int> Starts = Flag.Integer("rounds", 31, "How often both are started; an agent waits for a random time, so the median of a few says little.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Start = new("mesos bench start", "Starts a silo and an agent, and measures how soon they answer and are registered.", [Starts]);

    public static readonly FlagSet Baseline = new("mesos bench baseline", "Measures what a call that does nothing costs a silo: how quick this machine is now.", []);

    public static readonly FlagSet Spawn = new("mesos bench spawn", "Starts processes, with and without the launcher.", [ProcessCount]);

    public static readonly Flag<int> OfferedAgents = Flag.Integer("agents", 1, "How many agents have something to offer.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Offers = new("mesos bench offers", "Measures how soon frameworks are offered what there is.", [OfferCount, OfferedAgents]);

    private static Flag<int> Count(int defaultValue, string help) => Flag.Integer("count", defaultValue, help, min: 1).FromCommandLineOnly();
}
