using System.Text;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>Fills the templates of one task. The results go straight to a process or a file, and are never stored or shown.</summary>
/// <param name="setup">Has the templates.</param>
/// <param name="variables">The task's other variables.</param>
/// <param name="hasImage">An image has the sandbox at another path.</param>
/// <param name="secretsOf">The task, if it came with secrets.</param>
/// <param name="vault">Has their values.</param>
internal sealed class TaskTemplates(
    TaskSetup setup, IReadOnlyDictionary<string, string> variables, bool hasImage, TaskInfo? secretsOf, SecretVault? vault)
{
    private const string SandboxInImage = "/mnt/mesos/sandbox";

    /// <exception cref="IOException">A template cannot be filled.</exception>
    public void AddVariablesTo(Dictionary<string, string> target)
    {
        foreach (var (name, template) in setup.Templates)
        {
            target[name] = Fill(name, template!);
        }
    }

    /// <exception cref="IOException">The template cannot be filled.</exception>
    public string Fill(string subject, string template)
    {
        try
        {
            return new TextTemplate(template).Fill(Find);
        }
        catch (FormatException e)
        {
            throw new IOException($"the template of {subject} {e.Message}", e);
        }
    }

    /// <summary>Whether the result has a secret in it, directly or through a variable.</summary>
    public bool HoldsSecret(string template) => new TextTemplate(template).Names.Any(name =>
        IsSecret(name) || (TemplateOf(name) is { } inner && new TextTemplate(inner).Names.Any(IsSecret)));

    private bool IsSecret(string name) => TextTemplate.AliasIn(name) is not null
        || secretsOf?.Command?.Environment.Any(variable => variable.Name == name && variable.Secret is not null) == true;

    private string? TemplateOf(string name) => setup.Templates.FirstOrDefault(template => template.Key == name)?.Value;

    private string? Find(string name)
    {
        if (TextTemplate.AliasIn(name) is { } alias)
        {
            var secret = setup.Secrets.FirstOrDefault(one => one.Key == alias)?.Value;
            return secret is null || secretsOf is null ? null : Encoding.UTF8.GetString(vault!.Read(secretsOf, new(secret)));
        }

        return hasImage && name == "MESOS_SANDBOX" ? SandboxInImage : variables.GetValueOrDefault(name);
    }
}
