using System.Globalization;
using MesosOrleans.Complexity;

var findings = await SonarRules.Check(args);
foreach (var finding in findings)
{
    var place = finding.Location.GetLineSpan();
    var line = place.StartLinePosition.Line + 1;
    await Console.Error.WriteLineAsync($"{place.Path}:{line}: {finding.Id}: {finding.GetMessage(CultureInfo.InvariantCulture)}");
}

return findings.Count == 0 ? 0 : 1;
