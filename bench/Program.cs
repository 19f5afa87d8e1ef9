using MesosOrleans.Bench;
using MesosOrleans.Bench.Fuzz;
using MesosOrleans.Bench.Peers;
using MesosOrleans.Bench.Simulation;
using MesosOrleans.Bench.Tasks;

return args switch
{
    ["sim", .. var simulated] => SimulationCommand.Run(simulated),
    ["fuzz", .. var fuzzed] => FuzzCommand.Run(fuzzed, FuzzTargets.All, Console.Out),
    [Flooder.Command, var master] => await Flooder.Run(master),
    [FleetProcess.Command, var plan] => await FleetProcess.Run(plan),
    [InstantExecutor.Command] => await InstantExecutor.Run(),
    [PeerTurn.Command, var turn] => await PeerTurn.RunInside(turn),
    _ => await BenchCommand.Run(args),
};
