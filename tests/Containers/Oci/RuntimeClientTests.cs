using MesosOrleans.ExternalContainerizer;
using MesosOrleans.ExternalContainerizer.Oci;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Containers.Oci;

/// <summary>Scripts stand in for a runtime that fails to list its containers.</summary>
public sealed class RuntimeClientTests : IDisposable
{
    private const string Answer = """echo '[{"id":"stays","status":"running"}]'""";

    private readonly TemporaryFolder _folder = new();

    private string State => $"{_folder.Path}/state";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_listing_outlasts_the_removal_of_many_containers()
    {
        Directory.CreateDirectory($"{State}/stays");
        foreach (var number in Enumerable.Range(0, 20)) Directory.CreateDirectory($"{State}/ends-{number}");
        var runtime = Runtime($"""
            for container in {State}/ends-*; do
                rmdir "$container" 2> /dev/null || break
                echo "stat $container: no such file or directory" >&2
                exit 1
            done
            {Answer}
            """);

        Assert.Equal("stays", Assert.Single(runtime.List()).Id);
    }

    [Fact]
    public void A_listing_outlasts_a_removal_that_has_only_begun()
    {
        Directory.CreateDirectory($"{State}/stays");
        var runtime = Runtime($"""
            mkdir {_folder.Path}/failed 2> /dev/null && exit 1
            {Answer}
            """);

        Assert.Equal("stays", Assert.Single(runtime.List()).Id);
    }

    [Fact]
    public void A_lasting_failure_is_reported_and_not_taken_for_an_empty_list()
    {
        Directory.CreateDirectory($"{State}/stays");
        var runtime = Runtime("echo 'permission denied' >&2; exit 1");

        var failure = Assert.Throws<ContainerizerException>(runtime.List);

        Assert.EndsWith("does not list its containers: permission denied", failure.Message, StringComparison.Ordinal);
    }

    private RuntimeClient Runtime(string script)
    {
        var program = _folder.File("runc", $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return new RuntimeClient(program, State);
    }
}
