using System.Text.Json.Nodes;
using MesosOrleans.Tests.EndToEnd.Deployment;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Services;

/// <summary>Compares <c>mesos service convert</c> with <c>docker-compose config</c>.</summary>
public sealed class ComposeReadingTests : IDisposable
{
    private const string Project = """
        name: ${STAGE:-shop}
        x-base: &base
          image: registry/app:${TAG:?set it}
          env_file: [common.env, {path: missing.env, required: false}, late.env]
        services:
          web:
            <<: *base
            command: serve --title "a \"b\" c" 'd $$e' f\ g ""
            environment:
              - PLAIN=a=b
              - FROM_DOT_ENV
              - NOWHERE
              - BOTH=${UNSET-${TAG}}$UNSET$$
              - PROJECT=${COMPOSE_PROJECT_NAME}
            ports: ["8080:80", "53:53/udp", "7000-7001:9000-9001", {target: 443, published: "8443"}]
            depends_on: [db]
            volumes: [data:/data:ro, data:/other]
          worker:
            extends: {file: parts/base.yaml, service: worker}
            entrypoint: [tini, --]
            environment: {QUEUE: "no", EMPTY: ""}
          db:
            image: postgres
            ports: ["5432:5432"]
          debug:
            image: debug
            profiles: [debug]
          seed:
            image: seed
            profiles: [seed]
        volumes:
          data:
          cache:
        """;

    private const string Override = """
        services:
          web:
            environment: {PLAIN: replaced, ADDED: "1"}
            ports: ["8081:80"]
            volumes: [cache:/other]
            depends_on: {worker: {condition: service_started}}
          worker:
            command: other
          db:
            ports: !reset []
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_project_with_overrides_profiles_and_env_files_means_what_it_means_to_Compose()
    {
        Directory.CreateDirectory($"{_folder.Path}/parts");
        _folder.File("compose.yaml", Project);
        _folder.File("compose.override.yaml", Override);
        _folder.File(".env", "TAG=1.10\nFROM_DOT_ENV='a $b'\nCOMPOSE_PROFILES=debug\n");
        _folder.File("common.env", "PLAIN=lost\nFIRST=${TAG}\nTWICE=early\n");
        _folder.File("late.env", "TWICE=late-${FIRST}\n");
        _folder.File("parts/base.yaml", "services: {worker: {image: worker, command: work, env_file: own.env, environment: [A=1]}}");
        _folder.File("parts/own.env", "OWN=yes");

        await using var config = TestProgram.StartCommand(["env", "-C", _folder.Path, Composer.Of(2), "config", "--format=json"]);
        Assert.True(await config.Exit() == 0, config.Output);
        var converted = await Mesos.Run(["service", "convert", "--json", _folder.Path]);
        Assert.True(converted.Code == 0, $"{converted}");

        var theirs = JsonNode.Parse(config.Printed.Replace("$$", "$", StringComparison.Ordinal))!;
        var ours = JsonNode.Parse(converted.Printed)!;
        Assert.Equal((string?)theirs["name"], (string?)ours["id"]);
        Assert.Equal(4, theirs["services"]!.AsObject().Count);
        Assert.Equal(
            theirs["services"]!.AsObject().SelectMany(one => OfCompose(one.Value!).Select(fact => $"{one.Key}: {fact}")).Order(),
            Items(ours["apps"]).SelectMany(app => OfApp(app).Select(fact => $"{app["id"]}: {fact}")).Order());
    }

    private static IEnumerable<JsonNode> Items(JsonNode? list) => (list as JsonArray ?? []).OfType<JsonNode>();

    private static IEnumerable<string> Variables(JsonNode? map) =>
        (map as JsonObject ?? []).Where(one => one.Value is not null).Select(one => $"variable {one.Key}={one.Value}");

    private static IEnumerable<string> OfCompose(JsonNode service) =>
    [
        $"image {service["image"]}",
        $"words {string.Join('|', Items(service["entrypoint"]).Concat(Items(service["command"])))}",
        .. Variables(service["environment"]),
        .. Items(service["ports"]).Select(port => $"port {port["published"]} to {port["protocol"]}-{port["target"]}"),
        .. Items(service["volumes"]).Select(one => $"volume {one["source"]} at {one["target"]} {one["read_only"] is not null}"),
        .. (service["depends_on"] as JsonObject ?? []).Select(one => $"after {one.Key}"),
    ];

    private static IEnumerable<string> OfApp(JsonNode app)
    {
        var docker = app["container"]!["docker"]!;
        var entrypoint = Items(docker["parameters"]).Where(one => (string?)one["key"] == "entrypoint").Select(one => one["value"]);
        return
        [
            $"image {docker["image"]}",
            $"words {string.Join('|', entrypoint.Concat(Items(app["args"])))}",
            .. Variables(app["env"]),
            .. Items(app["publish"]).Select(one => $"port {one["port"]} to {one["portName"]}"),
            .. Items(app["mounts"]).Select(one => $"volume {one["volume"]} at {one["path"]} {one["mode"] is not null}"),
            .. Items(app["dependencies"]).Select(one => $"after {one}"),
        ];
    }
}
