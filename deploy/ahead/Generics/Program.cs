using MesosOrleans.Generics;

if (args is not [var recordings, var list] || Path.GetFileNameWithoutExtension(list) is not { Length: > 0 } program)
{
    await Console.Error.WriteLineAsync("usage: generics RECORDINGS PROGRAM.mibc; deploy/ahead/generics.sh calls this");
    return 2;
}

var assembly = $"MesosOrleans.{program}";
// A process that was killed may have left half a line.
string[] methods = [.. Directory.GetFiles(recordings, $"{assembly}.*.txt").SelectMany(file => File.ReadAllText(file).Split('\n').SkipLast(1)).Distinct().Order(StringComparer.Ordinal)];
if (methods.Length == 0)
{
    await Console.Error.WriteLineAsync($"generics: {recordings} has no recording of {assembly}: run it with the hook first");
    return 1;
}

MethodList.Write(list, assembly, methods);
Console.WriteLine($"{list}: {methods.Length} methods");
return 0;
