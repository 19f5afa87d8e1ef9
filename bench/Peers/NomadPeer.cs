using System.Text.Json.Nodes;

namespace MesosOrleans.Bench.Peers;

/// <summary>
/// <c>nomad agent -dev</c> with the <c>raw_exec</c> driver. Its command line cannot wait for a batch job's end, so jobs go over HTTP.
/// They keep no logs. Both choices favour Nomad.
/// </summary>
internal sealed class NomadPeer(PeerProgram nomad, HttpClient http) : IPeer
{
    private const string Configuration = """
        log_level                   = "ERROR"
        disable_update_check        = true
        disable_anonymous_signature = true
        consul {
          auto_advertise   = false
          server_auto_join = false
          client_auto_join = false
        }
        client {
          cpu_total_compute     = 4000
          cpu_disable_dmidecode = true
          memory_total_mb       = 4096
          options = {
            "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault"
            "driver.allowlist"     = "raw_exec"
          }
        }
        """;

    private static readonly Uri Api = new("http://127.0.0.1:4646/v1/");
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private int _jobs;

    public async Task Start()
    {
        // Nomad calls Docker and Consul once even with both turned off, and a network namespace does not hide Docker's Unix socket.
        var nowhere = $"unix://{Path.GetFullPath("absent.sock")}";
        Environment.SetEnvironmentVariable("DOCKER_HOST", nowhere);
        Environment.SetEnvironmentVariable("CONSUL_HTTP_ADDR", nowhere);
        await File.WriteAllTextAsync("nomad.hcl", Configuration);
        var agent = nomad.Run("agent", "-dev", "-config=nomad.hcl");
        while (!await IsReady())
        {
            if (await Task.WhenAny(agent, Task.Delay(PollInterval)) == agent)
            {
                throw new BenchException($"Nomad ended before it was ready:\n{await agent}");
            }
        }
    }

    public Task ListAgents() => nomad.Run("node", "status");

    public Task RunCommand() => RunJob(1);

    public async Task RunJob(int count)
    {
        var id = $"job-{++_jobs}";
        using var job = new StringContent(Job(id, count));
        using var submitted = await http.PostAsync(new Uri(Api, "jobs"), job);
        await Read(submitted);
        for (var index = 0L; ;)
        {
            // Nomad holds this query until the summary changes, so no polling interval counts against it.
            using var answer = await http.GetAsync(new Uri(Api, $"job/{id}/summary?index={index}"));
            var summary = await Read(answer);
            var tasks = summary["Summary"]!["commands"]!;
            if ((int)tasks["Failed"]! + (int)tasks["Lost"]! > 0)
            {
                throw new BenchException($"commands failed on Nomad: {tasks.ToJsonString()}");
            }

            if ((int)tasks["Complete"]! >= count)
            {
                return;
            }

            index = (long)summary["ModifyIndex"]!;
        }
    }

    private async Task<bool> IsReady()
    {
        try
        {
            // Without "stale", the server would hold the query for a random time while it has no leader.
            var nodes = JsonNode.Parse(await http.GetStringAsync(new Uri(Api, "nodes?stale")))!.AsArray();
            return nodes.Any(node => (string?)node!["Status"] == "ready");
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private static async Task<JsonNode> Read(HttpResponseMessage answer)
    {
        var body = await answer.Content.ReadAsStringAsync();
        return answer.IsSuccessStatusCode ? JsonNode.Parse(body)! : throw new BenchException($"Nomad answered {answer.StatusCode}: {body}");
    }

    private static string Job(string id, int count) => $$"""
        { "Job": { "ID": "{{id}}", "Type": "batch", "TaskGroups": [ {
          "Name": "commands", "Count": {{count}}, "EphemeralDisk": { "SizeMB": 10 },
          "RestartPolicy": { "Attempts": 0 }, "ReschedulePolicy": { "Attempts": 0 },
          "Tasks": [ {
            "Name": "true", "Driver": "raw_exec", "Config": { "command": "/bin/sh", "args": ["-c", "true"] },
            "Resources": { "CPU": 100, "MemoryMB": 32 }, "LogConfig": { "Disabled": true, "MaxFiles": 1, "MaxFileSizeMB": 1 }
          } ]
        } ] } }
        """;
}
