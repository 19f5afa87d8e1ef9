using System.Reflection;
using MesosOrleans.Authentication;
using Orleans.Serialization.Invocation;

namespace MesosOrleans.Tests.Unit.Authentication;

/// <summary>An outgoing call that records the token with which it was sent.</summary>
internal sealed class RecordedCall(Exception? refusal = null) : IOutgoingGrainCallContext
{
    public string? Token { get; private set; }

    public object Grain => this;

    public GrainId TargetId => GrainId.Create("any", "one");

    public GrainId? SourceId => null;

    public IGrainContext? SourceContext => null;

    public GrainInterfaceType InterfaceType => default;

    public string InterfaceName => "";

    public string MethodName => "";

    public MethodInfo InterfaceMethod => throw new NotSupportedException();

    public IInvokable Request => throw new NotSupportedException();

    public object? Result { get; set; }

    public Response? Response { get; set; }

    public Task Invoke()
    {
        Token = RequestContext.Get(SessionHeader.Name) as string;
        return refusal is null ? Task.CompletedTask : Task.FromException(refusal);
    }
}
