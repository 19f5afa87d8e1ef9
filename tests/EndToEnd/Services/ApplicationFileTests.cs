using System.Text.Json.Nodes;
using MesosOrleans.Tests.EndToEnd.Deployment;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Services;

/// <summary>One file for a whole application: its variables, files, templates, jobs and volumes, and what it no longer has.</summary>
public sealed class ApplicationFileTests(LocalCluster cluster) : IClassFixture<LocalCluster>, IDisposable
{
    private const string Head = """
        id: ${STAGE}
        variables: {STAGE: shop}
        x-small: &small {cpus: 0.1, mem: 32}
        apps:
          - {<<: *small, id: web, cmd: exec sleep 1000}

        """;

    private const string Database = """
          - <<: *small
            id: db
            cmd: echo ${STAGE} >> data/starts; cat data/starts; exec sleep 1000
            container: {type: MESOS, volumes: [{containerPath: data, mode: RW, persistent: {size: 8}}]}

        """;

    private const string Report = """
        jobs:
          - {<<: *small, id: report, cmd: date, uses: ["${STAGE}/db"]}
        """;

    private const string Env = """
        # Each name is one letter.
        A=plain value # comment
        export B = abc#def
        C='$2b$10$it\'s \n'
        D="a\tb \"c\" \\ \$A \q # d" # comment
        E="two
        lines"
        F=${A}-$B $$ $1
        G=
        H=${G:-empty}${G-set}${NO_SUCH-${B:+nested}}${G+x}${G:+y}${A:?needed}
        I: C:\dir\new
        J=first
        J="=last="
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_prune_removes_only_what_one_stages_file_lacks_and_the_data_returns_with_it()
    {
        var whole = _folder.File("whole.yaml", Head + Database + Report);
        var small = _folder.File("small.yaml", Head);
        await Expect(0, "service run", whole);
        await Expect(0, "service run --var STAGE=shop2", whole);

        var reminder = await Expect(0, "service plan", small);
        Assert.Equal("/shop/web: no change", reminder.Printed);
        Assert.Matches("/shop/db is not in the file.*\n.*job shop/report is not in the file.*--prune.$", reminder.Errors);
        var plan = await Expect(0, "service plan --prune", small);
        Assert.Equal("/shop/web: no change\n/shop/db: remove\njob shop/report: remove", plan.Printed);
        var used = await Expect(2, "service run --prune", _folder.File("used.yaml", Head + Report));
        Assert.Contains("used.yaml:7: /jobs(0)/uses: names /shop/db", used.Errors, StringComparison.Ordinal);
        await Expect(0, "service status shop/db");

        var pruned = await Expect(0, "service run --prune", small);
        Assert.Contains("The volumes of /shop/db stay", pruned.Errors, StringComparison.Ordinal);
        await Expect(1, "service status shop/db");
        await Expect(1, "job status shop/report");
        await Expect(0, "service status shop2/db");
        await Expect(0, "job status shop2/report");

        await Expect(0, "service run", whole);
        await Eventually.Holds("the copy has found its first start", async () =>
            (await Expect(0, "logs shop/db")).Printed.Contains("shop\nshop", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_prune_beside_a_failing_update_endangers_neither_the_service_nor_its_data()
    {
        await Expect(0, "service run --var STAGE=risky", _folder.File("whole.yaml", Head + Database + "    rollout: {autoRevert: false}"));
        var failing = Head.Replace("cmd: exec sleep 1000", "cmd: exit 1, rollout: {deadlineSeconds: 3}", StringComparison.Ordinal);
        await Expect(1, "service run --var STAGE=risky --prune", _folder.File("failing.yaml", failing));
        await Expect(0, "service status risky/db");

        var stuck = Head.Replace("id: web,", "id: web, gpus: 1,", StringComparison.Ordinal);
        await Expect(0, "service run --var STAGE=risky --prune --no-wait", _folder.File("stuck.yaml", stuck));
        var plain = await Expect(2, "service run --name=risky/db --command=true --force");
        Assert.Contains("Give it the same volumes and role", plain.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_shop_runs_as_two_stages_that_share_nothing()
    {
        using var http = new HttpClient();
        var live = await Start("live", "it's #1 @ $HOME");
        var staging = await Start("staging", "other");

        (await http.PostAsync(live, null)).EnsureSuccessStatusCode();

        Assert.Equal("orders: 1\n", await http.GetStringAsync(live));
        Assert.Contains("./db at $DB_HOST:$DB_PORT", (await Expect(0, "service status live/web")).Printed, StringComparison.Ordinal);
        Assert.Equal("orders: 0\n", await http.GetStringAsync(staging));
        var group = JsonNode.Parse((await Expect(0, "service status live --json")).Printed)!;
        var alone = JsonNode.Parse((await Expect(0, "service status live/web --json")).Printed)!.AsObject();
        var member = group["services"]!.AsArray().Single(one => (string?)one!["id"] == "/live/web")!.AsObject();
        Assert.Equal(["addresses", "lastDeployment"], alone.Select(field => field.Key).Except(member.Select(field => field.Key)).Order());
        await Expect(0, "service stop --group --destroy_volumes live");
        Assert.Equal("orders: 0\n", await http.GetStringAsync(staging));
        await Expect(0, "service stop --group --destroy_volumes staging");

        async Task<Uri> Start(string stage, string password)
        {
            var port = FreePorts.Next();
            await Expect(0, $"secret set {stage}-password", _folder.File("password", password));
            await Expect(0, $"service run --var STAGE={stage} --var PORT={port} --var COPIES=1", Routes.ShopTests.FileName);
            return new($"http://127.0.0.1:{port}/orders");
        }
    }

    [Fact]
    public async Task Files_and_templates_roll_with_the_version_and_show_no_secret()
    {
        const string Password = "p@ss/\"{{ HOST }}";
        var file = _folder.File("app.yaml", """
            id: filled/app
            cpus: 0.1
            mem: 32
            cmd: ./bin/show.sh; exec sleep 1000
            secrets: {key: {source: filled-key}}
            env:
              URL: {template: "x://u:{{ secret.key | url }}@h:{{ MESOS_COPY_INDEX }}"}
            files:
              - {path: bin/show.sh, content: "#!/bin/sh\necho $URL; cat conf/a.json conf/motd", executable: true}
              - {path: conf/a.json, template: '{"url": {{ URL | json }}, "key": {{ secret.key | json }}}'}
              - {path: conf/motd, source: ./motd}
            healthChecks: [{protocol: COMMAND, command: {value: 'test -n "$URL"'}, delaySeconds: 0, intervalSeconds: 1}]
            """);
        _folder.File("motd", "one\ntwo\n");
        await Expect(0, "secret set filled-key", _folder.File("key", Password));
        await Expect(0, "service run", file);

        const string Url = "x://u:p%40ss%2F%22%7B%7B%20HOST%20%7D%7D@h:0";
        Assert.Contains($$$"""{"url": "{{{Url}}}", "key": "p@ss/\"{{ HOST }}"}one""", await Output(), StringComparison.Ordinal);
        Assert.Equal(Url, (await Mesos.Run(["exec", $"--master={cluster.Master}", "filled/app", "--", "printenv", "URL"])).Printed);
        await Expect(1, "cat filled/app conf/a.json");

        _folder.File("motd", "one\nthree\n");
        var plan = await Expect(0, "service plan", file);
        Assert.EndsWith("~ /files(conf/motd)/content, from line 2:\n    - two\n    + three", plan.Printed, StringComparison.Ordinal);
        await Expect(0, "service run", file);
        Assert.Contains("three", await Output(), StringComparison.Ordinal);
        await Expect(0, "service rollback filled/app");
        Assert.Contains("two", await Output(), StringComparison.Ordinal);

        foreach (var line in new[] { "service status filled/app --json", "state --json", "describe task filled/app --json" })
        {
            Assert.DoesNotMatch("p@ss|p%40ss", (await Expect(0, line)).Printed);
        }

        async Task<string> Output() => (await Expect(0, "logs filled/app")).Printed;
    }

    [Fact]
    public async Task A_failed_job_shows_its_output_and_leaves_its_dependants_as_they_were()
    {
        var file = _folder.File("gated.yaml", """
            id: gated
            variables: {TAG: one, STATUS: 0}
            volumes: [{id: notes, size: 8}]
            x-small: &small {cpus: 0.1, mem: 32, mounts: [{volume: notes, path: notes}]}
            apps:
              - {<<: *small, id: web, dependencies: [migrate], cmd: "echo web ${TAG} >> notes/log; cat notes/log; exec sleep 1000"}
            jobs:
              - {<<: *small, id: migrate, cmd: "echo migrate ${TAG} | tee -a notes/log; exit ${STATUS}"}
            """);
        await Expect(0, "service run", file);
        await Expect(0, "service run", file);
        var before = (await Expect(0, "logs gated/web")).Printed;

        var failed = await Expect(1, "service run --var TAG=two --var STATUS=3", file);

        Assert.Matches("(?s)migrate two.*Run 2 of job gated/migrate did not succeed", failed.Errors);
        Assert.Equal(before, (await Expect(0, "logs gated/web")).Printed);
        await Expect(0, "service run --var TAG=three", file);
        var log = (await Expect(0, "logs gated/web")).Printed;
        Assert.Matches("migrate one\n.*web one\n.*migrate two\n.*migrate three\n.*web three", log);
        var removal = await Expect(1, "service stop --destroy_volumes gated/notes.volume");
        Assert.Contains("is mounted by /gated/web", removal.Errors, StringComparison.Ordinal);
        await Expect(0, "service stop --group --destroy_volumes gated");
    }

    [Fact]
    public async Task A_plan_says_that_a_service_behind_a_failed_job_has_yet_to_start()
    {
        var file = _folder.File("held.yaml", """
            id: held
            apps: [{id: web, cpus: 0.1, mem: 32, dependencies: [migrate], cmd: exec sleep 1000, rollout: {autoRevert: false}}]
            jobs: [{id: migrate, cpus: 0.1, mem: 32, cmd: exit 1}]
            """);
        await Expect(1, "service run", file);

        Assert.Contains("/held/web: finish its last deployment", (await Expect(0, "service plan", file)).Printed, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("id: a\ncmd: x", "--prune", "--prune needs a file that is one group")]
    [InlineData("id: /\napps: []", "--prune", "--prune needs a file that is one group")]
    [InlineData("id: a\nimage: b", "--json", ":2: /image: is not a known field: write container: {docker: {image: NAME}}")]
    [InlineData("id: a\ncommand: b", "--json", "write cmd for a shell command")]
    [InlineData("id: a\ncmd: b\nreplicas: 2", "--json", "write instances")]
    [InlineData("name: [a\nservices: {a: {image: b}}", "--name=c", "invalid YAML")]
    [InlineData("id: a\ncmd: b", "--var=A", "expected NAME=VALUE")]
    [InlineData("id: a\ncmd: b", "--env_file=/dev/null", "/dev/null sets no variable")]
    public async Task A_mistake_gets_advice(string text, string flag, string advice)
    {
        var refusal = await Expect(2, "service plan", flag, _folder.File("app.yaml", text));
        Assert.Contains(advice, refusal.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_env_file_has_the_values_that_Compose_reads()
    {
        var env = _folder.File("values.env", Env);
        var compose = _folder.File("compose.yaml", "name: a\nservices: {a: {image: a, env_file: values.env}}");
        await using var config = TestProgram.StartCommand([Composer.Of(2), "-f", compose, "config", "--format=json"]);
        Assert.True(await config.Exit() == 0, config.Output);
        var expected = JsonNode.Parse(config.Printed.Replace("$$", "$", StringComparison.Ordinal))!["services"]!["a"]!["environment"]!;

        var names = expected.AsObject().Select(one => one.Key).ToList();
        var declared = string.Join(", ", names.Select(name => $"{name}: ~"));
        var used = string.Join(", ", names.Select(name => $"{name}: '${{{name}}}'"));
        var app = _folder.File("app.yaml", $"variables: {{{declared}}}\nid: values\ncmd: x\ninstances: 0\nenv: {{{used}}}");
        var run = await Expect(0, "service run --json", $"--env_file={env}", app);

        Assert.Equal(10, names.Count);
        Assert.Equal(expected.ToJsonString(), JsonNode.Parse(run.Printed)!["services"]![0]!["env"]!.ToJsonString());
    }

    private async Task<Answer> Expect(int code, string words, params string[] more)
    {
        var answer = await Mesos.Run([.. words.Split(' '), .. more, $"--master={cluster.Master}"]);
        Assert.True(answer.Code == code, $"mesos {words}: {answer}");
        return answer;
    }
}
