using System.Runtime.InteropServices;

namespace MesosOrleans.Bench.Peers;

/// <summary>
/// The resident memory of some processes, with each shared page counted once. That is their total PSS on a machine that runs nothing else.
/// The kernel's PSS would charge part of the .NET runtime to the bench, and so flatter our side.
/// </summary>
internal static class GroupMemory
{
    /// <summary>The bits of a <c>/proc/PID/pagemap</c> entry for "present" and "file page or shared".</summary>
    private const ulong ResidentFilePage = (1UL << 63) | (1UL << 61);

    public static long Bytes(IEnumerable<int> pids)
    {
        var filePages = new HashSet<(string File, long Page)>();
        var anonymous = 0L;
        foreach (var process in pids.Select(pid => $"/proc/{pid}"))
        {
            try
            {
                anonymous += AnonymousBytes(process);
                filePages.UnionWith(FilePages(process));
            }
            catch (IOException) when (new FileInfo($"{process}/exe").LinkTarget is null)
            {
                // The process has ended.
            }
        }

        return anonymous + ((long)filePages.Count * Environment.SystemPageSize);
    }

    private static long AnonymousBytes(string process) => File.ReadLines($"{process}/smaps_rollup").Select(Words)
        .Where(line => line[0] == "Pss_Anon:").Sum(line => Convert.ToInt64(line[1], 10) * 1024);

    private static IEnumerable<(string File, long Page)> FilePages(string process)
    {
        using var pagemap = File.OpenHandle($"{process}/pagemap");
        foreach (var mapping in File.ReadAllLines($"{process}/maps").Select(Words))
        {
            if (mapping is not [var range, _, var offset, var device, var inode and not "0", ..])
            {
                continue;
            }

            var bounds = Array.ConvertAll(range.Split('-'), Page);
            var entries = new ulong[bounds[1] - bounds[0]];
            RandomAccess.Read(pagemap, MemoryMarshal.AsBytes(entries.AsSpan()), bounds[0] * sizeof(ulong));
            var (file, first) = ($"{device} {inode}", Page(offset));
            foreach (var (index, _) in entries.Index().Where(entry => (entry.Item & ResidentFilePage) == ResidentFilePage))
            {
                yield return (file, first + index);
            }
        }
    }

    private static long Page(string address) => Convert.ToInt64(address, 16) / Environment.SystemPageSize;

    private static string[] Words(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
