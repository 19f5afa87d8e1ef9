using MesosOrleans.Generics;

if (args is not [var recordings, var lists])
{
    await Console.Error.WriteLineAsync("usage: generics RECORDINGS LISTS; deploy/ahead/generics.sh calls this");
    return 2;
}

var homes = Directory.GetFiles(recordings, "MesosOrleans.*.txt").SelectMany(Read).ToLookup(recorded => MethodHome.Of(recorded.Method, recorded.Program), recorded => recorded.Method);
if (homes.Count == 0)
{
    await Console.Error.WriteLineAsync($"generics: {recordings} has no recording: run the programs with the hook first");
    return 1;
}

Directory.CreateDirectory(lists);
foreach (var home in homes)
{
    string[] methods = [.. home.Distinct().Order(StringComparer.Ordinal)];
    MethodList.Write(Path.Combine(lists, $"{home.Key}.mibc"), home.Key, methods);
    Console.WriteLine($"{home.Key}: {methods.Length} methods");
}

return 0;

// PROGRAM.PID.txt. A process that was killed may have left half a line.
static IEnumerable<(string Program, string Method)> Read(string file) =>
    File.ReadAllText(file).Split('\n').SkipLast(1).Select(method => (Path.GetFileNameWithoutExtension(Path.GetFileNameWithoutExtension(file)), method));
