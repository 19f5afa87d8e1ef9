using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Clients;
using MesosOrleans.Clients.Compose;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Cli.Services;

public sealed class ComposeFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("imgae: b", "c.yaml:5: 'imgae' is not a key of Compose")]
    [InlineData("depends-on: [db]", "did you mean 'depends_on'")]
    [InlineData("depends_on: [db]", "c.yaml:5: 'web' depends on 'db', but there is no such service")]
    [InlineData("command: a && b", "c.yaml:5: 'command' has '&' outside quotes")]
    [InlineData("command: ${NEEDED:?set it in .env}", "c.yaml:5: the value needs the variable NEEDED: set it in .env")]
    [InlineData("ports: ['${A}:${B}']", "is a variable in it unset")]
    [InlineData("ports: ['1-3:1-2']", "differ in length")]
    [InlineData("volumes: ['./data:/data']", "for data, use a named volume")]
    [InlineData("volumes: ['data:/data']", "'data' is not declared")]
    [InlineData("volumes: ['C:\\data:/data']", "drive of Windows")]
    [InlineData("network_mode: service:db", "'network_mode' is not supported")]
    [InlineData("env_file: gone.env", "there is no file")]
    [InlineData("extends: web", "circle")]
    [InlineData("restart:\u00a0always\n    init: true", "c.yaml:5: invalid YAML: the line has a no-break space")]
    [InlineData("healthcheck: {test: x, interval: 5}", "'interval' must be a duration")]
    public void What_cannot_be_honoured_is_refused_by_name_and_line(string key, string message) =>
        Assert.Contains(message, Assert.Throws<CliException>(() => Web(key)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("build: .", "c.yaml:5: 'build' is not honoured")]
    [InlineData("healthcheck: {test: x, start_interval: 1s}", "'start_interval' is not honoured")]
    [InlineData("restart: on-failure", "service_completed_successfully")]
    [InlineData("read_only: true", "'read_only' is not honoured")]
    [InlineData("ports: ['127.0.0.1:80:80']", "the port on 127.0.0.1 is not published")]
    [InlineData("environment: {A: $B}", "the variable B is not set")]
    [InlineData("volumes: ['/srv:/srv']", "whichever machine")]
    public void What_works_differently_gets_a_warning(string key, string warning)
    {
        var file = Web(key);

        Assert.Contains(warning, Assert.Single(file.Warnings), StringComparison.Ordinal);
        Assert.Null(file.Root["apps"]![0]!["publish"]);
    }

    [Theory]
    [InlineData("a.conf", true)]
    [InlineData("../private", false)]
    [InlineData("..", false)]
    [InlineData("link", false)]
    public void A_link_in_a_mounted_directory_is_followed_only_to_a_file_in_it(string target, bool isFollowed)
    {
        const string Mount = "volumes: ['./conf:/conf:ro']";
        Directory.CreateDirectory($"{_folder.Path}/conf");
        _folder.File("conf/a.conf", "a");
        _folder.File("private", "key");
        File.CreateSymbolicLink($"{_folder.Path}/conf/link", target);

        if (isFollowed) Assert.Equal("a", (string?)Web(Mount).Root["apps"]![0]!["files"]![2]!["content"]);
        else Assert.Contains("is a link", Assert.Throws<CliException>(() => Web(Mount)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0555", 0)]
    [InlineData("0777", 1)]
    public void A_configs_mode_gets_a_warning_if_it_lets_others_write(string mode, int warnings)
    {
        var file = Web($"configs: [{{source: run, mode: {mode}}}]\nconfigs: {{run: {{content: x}}}}");

        Assert.True((bool?)file.Root["apps"]![0]!["files"]![0]!["executable"]);
        Assert.Equal(warnings, file.Warnings.Count(warning => warning.Contains("'mode' is not honoured", StringComparison.Ordinal)));
    }

    [Fact]
    public void Many_warnings_hide_none()
    {
        var unset = string.Concat(Enumerable.Range(0, 200).Select(number => $"${{V{number}}}"));
        var file = Web($"environment: {{A: '{unset}'}}\n    volumes: [/data]");
        Assert.Contains("its data ends with each copy", file.Warnings[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nginx:${TAG}")]
    [InlineData("${REGISTRY}/shop/web:1")]
    public void An_image_that_an_unset_variable_cuts_short_is_refused(string image)
    {
        var refusal = Assert.Throws<CliException>(() => Read($"name: a\nservices: {{web: {{image: '{image}'}}}}"));
        Assert.Contains("lacks a part", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_projects_name_loses_what_Compose_leaves_out() =>
        Assert.Equal("cafshop", (string?)Read("name: Café shop\nservices: {web: {image: a}}").Root["id"]);

    [Fact]
    public void The_printed_group_reads_back_the_same_and_the_silos_take_it()
    {
        Directory.CreateDirectory($"{_folder.Path}/conf.d");
        _folder.File("conf.d/a.conf", "\uFEFFa ${B}\r\n");
        File.WriteAllBytes($"{_folder.Path}/conf.d/b.bin", [0, 255]);
        _folder.File("key", "swordfish");
        var file = Read("""
            name: My_Shop
            services:
              Web_1:
                image: web
                entrypoint: tini -- run
                environment: {ON: "yes", N: 1.10, X: "$${Y}"}
                volumes: ["./conf.d:/etc/conf.d:ro", "My_data:/data"]
                secrets: [key]
                healthcheck: {test: [CMD, check, "1"], interval: 1m30s}
                mem_limit: 100m
                ports: [80, "8080:80"]
                x-mesos: {rollout: {autoRevert: false}, env: {N: 2.50}}
            volumes: {My_data: }
            secrets: {key: {file: key}}
            """);

        var printed = JsonToYaml.Write(file.Root);
        var back = new DefinitionFile("group.yaml", Encoding.UTF8.GetBytes(printed)).Root;
        Assert.True(JsonNode.DeepEquals(file.Root, back), printed);
        Assert.DoesNotContain("swordfish", printed, StringComparison.Ordinal);
        Assert.Equal("swordfish"u8, file.Secrets["my-shop/key"]);

        var change = GroupUpdate.Put(new(new MesosOrleans.Services.ServicesView()), "/", VolumeHolders.Expand(back), GroupWrite.File);
        Assert.Equal(["/my-shop/web-1", "/my-shop/my-data.volume"], change.Edits.Select(edit => edit.Id));
        var web = change.Edits[0].Definition!;
        Assert.Equal(["--", "run"], web.Task.Args);
        Assert.Equal(["Web_1"], web.Task.Aliases);
        Assert.Equal(["2.50", "yes", "${Y}"], web.Task.Env.Select(variable => variable.Value));
        Assert.Equal(["", "\uFEFFa ${B}\r\n", "AP8="], web.Task.Files.Select(one => one.Content));
        Assert.Equal((100, 90, 0), (web.Task.Mem, web.HealthChecks[0].IntervalSeconds, web.Update.MaximumOverCapacity));
        Assert.Equal("c.yaml:11", file.Locate("/apps(0)/publish(0)/port"));
    }

    [Fact]
    public void A_service_becomes_a_job_only_if_the_file_says_that_it_ends()
    {
        var file = Read("""
            name: a
            services:
              plain: {image: a, depends_on: {awaited: {condition: service_completed_successfully}}}
              awaited: {image: a, restart: "on-failure:3"}
              once: {image: a, restart: no}
              server: {image: a, restart: no, ports: [80]}
            """);

        Assert.Equal(["awaited 3", "once "], file.Root["jobs"]!.AsArray().Select(job => $"{job!["id"]} {job["retries"]}"));
        Assert.Equal(["plain", "server"], file.Root["apps"]!.AsArray().Select(app => $"{app!["id"]}"));
    }

    [Fact]
    public void Aliases_cannot_grow_a_file_without_bound()
    {
        var levels = Enumerable.Range(1, 30).Select(level => $"x-{level}: &a{level} [*a{level - 1}, *a{level - 1}]");
        var refusal = Assert.Throws<CliException>(() => Read($"x-0: &a0 a\n{string.Join('\n', levels)}\nservices: {{}}"));
        Assert.Contains("too large", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_definition_that_a_silo_reads_cannot_name_the_silos_files()
    {
        var text = Encoding.UTF8.GetBytes($"id: a\ncmd: x\nfiles: [{{path: a, source: {_folder.File("private", "x")}}}]");

        Assert.Equal("x", (string?)new DefinitionFile("a.yaml", text, local: LocalFiles.Beside("-")).Root["files"]![0]!["content"]);
        var refusal = Assert.Throws<CliException>(() => new DefinitionFile("a.yaml", text));
        Assert.Contains("only the command line", refusal.Message, StringComparison.Ordinal);
    }

    private ComposeFile Web(string key) => Read($"name: a\nservices:\n  web:\n    image: web\n    {key}");

    private ComposeFile Read(string text) => new("c.yaml", text, LocalFiles.Beside($"{_folder.Path}/c.yaml"), new());
}
