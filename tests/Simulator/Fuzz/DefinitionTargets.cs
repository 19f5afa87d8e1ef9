using System.Text.Json.Nodes;
using MesosOrleans.Clients;
using MesosOrleans.Clients.Compose;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Bench.Fuzz;

/// <summary>The readers of apps, groups, jobs and their YAML. What they accept must mean the same when it is sent back.</summary>
internal static class DefinitionTargets
{
    private const string App = """
        {"id": "shop/web", "cmd": "serve", "instances": 2, "cpus": 0.5, "user": "www", "role": "shop", "env": {"A": "b"},
         "labels": {"tier": "web"}, "constraints": [["rack", "LIKE", "r[0-9]+"], ["hostname", "MAX_PER", 2]], "dependencies": ["db"],
         "portDefinitions": [{"port": 0, "name": "http"}], "healthChecks": [{"path": "/up"}], "readinessChecks": [{"portName": "http"}],
         "fetch": [{"uri": "/a.tgz"}], "rollout": {"canaries": 1}, "unreachableStrategy": {"inactiveAfterSeconds": 5}}
        """;

    private const string Container = """
        {"id": "db", "args": ["-v"], "networks": [{"mode": "container/bridge"}], "resourceLimits": {"cpus": "unlimited"},
         "container": {"docker": {"image": "db:1", "parameters": [{"key": "k", "value": "v"}]}, "portMappings": [{"containerPort": 80}],
         "volumes": [{"containerPath": "data", "persistent": {"size": 8}}, {"containerPath": "/d", "hostPath": "data"}]}}
        """;

    private const string WithSetup = """
        {"id": "shop/web", "container": {"docker": {"image": "web"}}, "networks": [{"mode": "container/bridge"}], "uses": ["./db"],
         "secrets": {"s": {"source": "key"}}, "env": {"A": {"template": "{{ secret.s | url }}@{{DB_HOST}}"}}, "allPorts": true,
         "files": [{"path": "/d", "directory": true}, {"path": "/d/a", "template": "{{ A | json }}"}, {"path": "b", "base64": "AA=="}],
         "mounts": [{"volume": "v", "path": "/v", "mode": "RO"}], "aliases": ["w_1"], "groupNames": true,
         "healthChecks": [{"protocol": "COMMAND", "command": {"argv": ["a", "b"]}}]}
        """;

    private const string Compose = """
        name: ${STAGE:-shop}
        x-base: &base {image: a, restart: "no", environment: [A=$$b, C]}
        services:
          web:
            <<: *base
            command: sh -c 'a "b"'
            ports: ["127.0.0.1:1-2:3-4/udp", {target: 80, published: 8080}]
            volumes: ["data:/d:ro", /tmp, {type: tmpfs, target: /t, tmpfs: {size: 1m}}]
            healthcheck: {test: [CMD, a], interval: 1m3s}
            depends_on: {job: {condition: service_completed_successfully}}
            deploy: {replicas: 2, resources: {limits: {memory: 1g, cpus: 0.5}, reservations: {devices: [{count: 1}]}}}
            networks: {back: {aliases: [w]}}
            configs: [{source: c, target: /c, mode: 0555}]
            ulimits: {nofile: {soft: 1, hard: 2}}
            x-mesos: {labels: {a: b}, everyAgent: false}
          job: {extends: web, ports: !reset [], depends_on: !override []}
        volumes: {data: {x-mesos: {size: 8}}}
        networks: {back: }
        configs: {c: {content: text}}
        """;

    private const string Pod = """
        {"id": "web", "scaling": {"instances": 2}, "networks": [{"mode": "container/bridge"}], "secrets": {"s": {"source": "key"}},
         "volumes": [{"name": "v"}, {"name": "d", "persistent": {"size": 8}}, {"name": "k", "secret": "s"}],
         "scheduling": {"placement": {"constraints": [{"fieldName": "rack", "operator": "MAX_PER", "value": "2"}]}},
         "containers": [{"name": "a", "image": {"id": "a:1"}, "resources": {"cpus": 1, "mem": 8}, "environment": {"A": {"secret": "s"}},
          "endpoints": [{"name": "http", "containerPort": 80}], "healthCheck": {"http": {"endpoint": "http"}}},
          {"name": "b", "lifecycle": {"role": "init"}, "exec": {"command": {"argv": ["x"]}}, "resources": {"cpus": 1, "mem": 8},
          "volumeMounts": [{"name": "d", "mountPath": "d"}, {"name": "k", "mountPath": "k"}]}]}
        """;

    private const string Group = """
        {"id": "/shop", "apps": [{"id": "a", "cmd": "x"}], "groups": [{"id": "g", "dependencies": ["a"], "apps": [
         {"id": "db", "cmd": "x", "moveOnDrain": true, "container": {"volumes": [{"containerPath": "d", "persistent": {"size": 1}}]},
          "backup": {"cron": "0 3 * * *", "repository": "/r", "passwordSecret": "p", "keep": {"last": 1}, "before": "sync"}}]}]}
        """;

    private const string Job = """
        {"id": "report", "cmd": "date", "cron": "30 2 1-5 * MON", "timeZone": "Europe/Dublin", "retries": 2, "overlap": "allow"}
        """;

    private const string Yaml = """
        apps:
          - &web
            id: web
            args: [a, "b", 'c']
            env: &env {A: 1.10}
          - <<: *web
            cmd: |
              serve
            labels: *env
        ---
        id: !!str db
        """;

    private const string WithVariables = """
        variables: {STAGE: shop, NAME: "${STAGE}-web", ON: true}
        x-base: &base {cmd: "echo $${STAGE} ${PORT0}"}
        id: ${STAGE}
        apps: [{<<: *base, id: "${NAME}", everyAgent: "${ON}", labels: {"${STAGE}.a": b}, env: {A: "${B}"}}]
        """;

    private const string Env = """
        # note
        export A=1 # why
        B="x\n\"${A:-${C:+y}}\$"
        C='a
        b'
        HOME
        """;

    private const string ArrayJob = """
        {"id": "etl/clean", "cmd": "clean", "array": "1-9:2,20%3", "after": ["extract"], "priority": -5, "preemptible": true,
         "retryOn": "loss", "failureWebhook": "https://example.com/hook"}
        """;

    private const string Chronos = """
        {"name": "Report", "command": "report", "schedule": "R/2020-01-01T02:30:00+01:00/PT6H", "epsilon": "PT30M", "cpus": 0.5,
         "environmentVariables": [{"name": "A", "value": "b"}], "constraints": [["rack", "EQUALS", "r1"]], "fetch": [{"uri": "http://a/b"}],
         "parents": [], "shell": true, "arguments": ["-v"], "container": {"image": "tool", "network": "BRIDGE", "volumes": []}}
        """;

    private const string Metronome = """
        {"id": "a.b", "labels": {"x": "y"}, "description": "z", "dependencies": [{"id": "c"}], "schedules": [{"cron": "0 3 * * *"}],
         "run": {"cmd": "save", "restart": {"policy": "ON_FAILURE", "activeDeadlineSeconds": 9}, "ucr": {"image": {"id": "tool"}},
           "secrets": {"key": {"source": "/key"}}, "placement": {"constraints": [{"attribute": "rack", "operator": "EQ", "value": "r1"}]}}}
        """;

    public static IReadOnlyList<FuzzTarget> All { get; } =
    [
        Json("app", body => Stable(body, ReadApp), App, Container, Pod, WithSetup),
        Json("job", body => Stable(body, ReadJob), Job, ArrayJob),
        Json("run", body => RunJson.ReadStart(body, "job"), """{"env": {"DAY": "monday"}, "after": ["extract#3", "/a/b"]}"""),
        Json("lines", body => RunJson.ReadLines(body, "job"), """{"lines": [{"number": 1, "text": "echo"}]}"""),
        new("foreign-job", FuzzTarget.Bytes([Chronos, Metronome]), ReadForeignJob),
        Json("group", body => GroupUpdate.Put(new(new ServicesView()), "/", body, GroupWrite.Marathon), Group, """{"scaleBy": 1.5}"""),
        new("definition-file", FuzzTarget.Bytes([Yaml, Group, WithVariables]), ReadFile),
        new("env-file", FuzzTarget.Bytes([Env]), ReadEnvFile),
        new("compose-file", FuzzTarget.Bytes([Compose]), ReadCompose),
    ];

    private static FuzzTarget Json(string id, Action<JsonNode?> read, params string[] seeds) => new(id, FuzzTarget.Bytes(seeds), input =>
    {
        try
        {
            read(MarathonJson.WithinLimits(MarathonJson.Parse(input.ToArray())));
            return true;
        }
        catch (MarathonException)
        {
            return false;
        }
    });

    private static JsonObject ReadApp(JsonNode? body)
    {
        var errors = new FieldErrors();
        var fields = new JsonFields(body, "", errors);
        var app = AppReader.ReadAppOrPod(fields, PodReader.IsPod(body));
        fields.RefuseUnknown();
        errors.ThrowIfAny();
        return AppWriter.WriteSettings(app);
    }

    private static JsonObject ReadJob(JsonNode? body) =>
        JobJson.Write(new() { Definition = JobJson.Read(body, null, DateTimeOffset.UnixEpoch) });

    private static void Stable(JsonNode? body, Func<JsonNode?, JsonNode> rewrite)
    {
        var (first, second) = (rewrite(body).ToJsonString(), "");
        if ((RuleFailure.Catch(() => second = rewrite(JsonNode.Parse(first)).ToJsonString()) ?? second) is var again && again != first)
        {
            throw new InvalidOperationException($"the reader wrote {first}, and then made this of it: {again}");
        }
    }

    private static bool ReadCompose(ReadOnlySpan<byte> input)
    {
        try
        {
            var text = InputText.Decode("file", input);
            return ComposeYaml.IsCompose(text) && JsonToYaml.Write(new ComposeFile("file", text, LocalFiles.None, new()).Root).Length > 0;
        }
        catch (CliException)
        {
            return false;
        }
    }

    private static bool ReadForeignJob(ReadOnlySpan<byte> input)
    {
        try
        {
            return ForeignJob.Translate(new("file", input), DateTimeOffset.UnixEpoch)?.Definition.ToJsonString().Length > 0;
        }
        catch (CliException)
        {
            return false;
        }
    }

    private static bool ReadEnvFile(ReadOnlySpan<byte> input)
    {
        try
        {
            return EnvFile.Parse("file", input, _ => null).Count > 0;
        }
        catch (CliException)
        {
            return false;
        }
    }

    private static bool ReadFile(ReadOnlySpan<byte> input)
    {
        try
        {
            return new DefinitionFile("file", input).Root.ToJsonString().Length > 0;
        }
        catch (CliException)
        {
            return false;
        }
    }
}
