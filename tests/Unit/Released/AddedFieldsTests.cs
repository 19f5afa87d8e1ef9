using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit;

namespace MesosOrleans.Tests.Unit.Released;

/// <summary>What a former release does not send, since it does not know it.</summary>
public sealed class AddedFieldsTests
{
    /// <summary>Orleans makes a message without its constructor if that has parameters, so what its properties begin with is not there.</summary>
    [Fact]
    public void A_list_that_was_added_to_a_message_is_empty_if_it_was_not_sent()
    {
        var added = new[] { typeof(AgentCommand), typeof(IServicesGrain) }.SelectMany(type => type.Assembly.GetTypes())
            .Where(type => type.GetCustomAttribute<GenerateSerializerAttribute>() is not null && !type.IsAbstract && !type.ContainsGenericParameters && !type.IsValueType)
            .Where(type => type.GetConstructor(Type.EmptyTypes) is null)
            .SelectMany(type => type.GetProperties().Where(property => property.GetCustomAttribute<IdAttribute>() is not null
                && property.PropertyType is { IsValueType: true } kind && kind.IsAssignableTo(typeof(IList))
                && !type.GetConstructors().Any(constructor => constructor.GetParameters().Any(parameter => parameter.Name == property.Name))))
            .ToList();

        Assert.NotEmpty(added);
        Assert.All(added, property => Assert.Empty((IList)property.GetValue(RuntimeHelpers.GetUninitializedObject(property.ReflectedType!))!));
    }

    [Fact]
    public void A_list_that_was_added_to_a_message_arrives()
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var serializer = services.GetRequiredService<Serializer<AgentCommand>>();
        var first = new TaskInfo { TaskId = new TaskId("first"), Name = "a", SlaveId = new SlaveId("s"), Resources = Resources.Parse("cpus:1") };
        var second = first with { TaskId = new TaskId("second") };

        var arrived = serializer.Deserialize(serializer.SerializeToArray(new AgentCommand.Launch(new FrameworkInfo { Name = "f" }, first) { Others = [second] }));

        Assert.Equal(second.TaskId, Assert.Single(Assert.IsType<AgentCommand.Launch>(arrived).Others).TaskId);
    }
}
