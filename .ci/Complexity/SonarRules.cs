using System.Collections.Immutable;
using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;

namespace MesosOrleans.Complexity;

/// <summary>Runs the rules that need only syntax. The files therefore need not compile together, and the check takes seconds.</summary>
internal static class SonarRules
{
    private const string AnalyzerCrash = "AD0001";

    /// <summary>Nested conditional expressions, assignments inside expressions, complex expressions and complex methods.</summary>
    private static readonly string[] Rules = ["S3358", "S1121", "S1067", "S3776"];

    public static async Task<List<Diagnostic>> Check(IEnumerable<string> files)
    {
        var enabled = Rules.Select(rule => KeyValuePair.Create(rule, ReportDiagnostic.Error));
        var options = new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, specificDiagnosticOptions: enabled);
        var runtime = MetadataReference.CreateFromFile(typeof(object).Assembly.Location);
        var compilation = CSharpCompilation.Create("NewFiles", files.Select(Parse), [runtime], options);

        var limits = new AnalyzerOptions([new LimitsFile()]);
        var diagnostics = await compilation.WithAnalyzers(LoadAnalyzers(), limits).GetAnalyzerDiagnosticsAsync();
        var findings = diagnostics.Where(diagnostic => Rules.Contains(diagnostic.Id) || diagnostic.Id == AnalyzerCrash);
        return
        [
            .. findings
                .OrderBy(finding => finding.Location.SourceTree?.FilePath, StringComparer.Ordinal)
                .ThenBy(finding => finding.Location.SourceSpan.Start),
        ];
    }

    private static SyntaxTree Parse(string file) => CSharpSyntaxTree.ParseText(File.ReadAllText(file), path: file);

    private static ImmutableArray<DiagnosticAnalyzer> LoadAnalyzers()
    {
        var path = Path.Combine(AppContext.BaseDirectory, "analyzers", "SonarAnalyzer.CSharp.dll");
        var all = new AnalyzerFileReference(path, new AssemblyLoader()).GetAnalyzers(LanguageNames.CSharp);
        return [.. Rules.Select(rule => all.Single(analyzer => analyzer.SupportedDiagnostics.Any(supported => supported.Id == rule)))];
    }

    private sealed class LimitsFile : AdditionalText
    {
        public override string Path => System.IO.Path.Combine(AppContext.BaseDirectory, "SonarLint.xml");

        public override SourceText GetText(CancellationToken cancellationToken = default) => SourceText.From(File.ReadAllText(Path));
    }

    private sealed class AssemblyLoader : IAnalyzerAssemblyLoader
    {
        public void AddDependencyLocation(string fullPath)
        {
            // Assembly.LoadFrom finds the dependencies, which lie in the same folder.
        }

        public Assembly LoadFromPath(string fullPath) => Assembly.LoadFrom(fullPath);
    }
}
