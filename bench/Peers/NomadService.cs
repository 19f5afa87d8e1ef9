namespace MesosOrleans.Bench.Peers;

/// <summary>Writes a <see cref="PeerService"/> as a job for Nomad's HTTP API.</summary>
internal static class NomadService
{
    private const long Second = 1_000_000_000;

    /// <summary>Our scheduler takes a copy with a port out of the load balancers this long before it stops the copy.</summary>
    private const long ShutdownDelay = 3 * Second;

    public static string Job(PeerService service) => $$"""
        { "Job": { "ID": "{{service.Name}}", "Type": "service", "TaskGroups": [ {
          "Name": "copies", "Count": {{service.Copies}}, "EphemeralDisk": { "SizeMB": 10 },
          "RestartPolicy": { "Attempts": 100, "Delay": 0, "Interval": {{600 * Second}}, "Mode": "delay" },
          "Update": { "MaxParallel": {{service.MaxParallel}}, "MinHealthyTime": {{PeerService.MinHealthySeconds * Second}},
            "HealthCheck": "{{(service.HasCheck ? "checks" : "task_states")}}" },
          {{(service.HasCheck ? Check(service) : "")}}
          "Tasks": [ {
            "Name": "copy", "Driver": "raw_exec", "Config": { "command": "/bin/sh", "args": ["-c", "{{service.Command}}"] },
            "Env": { "VERSION": "{{service.Version}}", "PORT": "{{(service.HasCheck ? "${NOMAD_PORT_http}" : "")}}" },
            "Resources": { "CPU": 10, "MemoryMB": 16 }, "LogConfig": { "Disabled": true, "MaxFiles": 1, "MaxFileSizeMB": 1 }
          } ]
        } ] } }
        """;

    private static string Check(PeerService service) => $$"""
        "Networks": [ { "DynamicPorts": [ { "Label": "http" } ] } ], "ShutdownDelay": {{ShutdownDelay}},
        "Services": [ { "Name": "{{service.Name}}", "Provider": "nomad", "PortLabel": "http", "Checks": [ {
          "Type": "http", "Path": "{{PeerService.HealthPath}}", "Interval": {{PeerService.CheckIntervalSeconds * Second}},
          "Timeout": {{Second}} } ] } ],
        """;
}
