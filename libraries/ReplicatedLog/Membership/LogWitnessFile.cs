using System.Text.Json;
using MesosOrleans.FileTrees;
using MesosOrleans.Storage;

namespace MesosOrleans.Log;

/// <summary>Keeps a silo's <see cref="LogWitness"/> in its work directory, to notice an old backup after a restart.</summary>
internal sealed class LogWitnessFile(string workDir, LogWitness witness)
{
    private readonly string _path = Path.Combine(workDir, "log_witness.json");
    private byte[] _saved = [];

    /// <exception cref="StoreException">The file is damaged.</exception>
    public void Load()
    {
        if (!File.Exists(_path))
            return;

        try
        {
            _saved = File.ReadAllBytes(_path);
            foreach (var (log, seen) in JsonSerializer.Deserialize(_saved, LogJson.Default.DictionaryGuidSightings) ?? [])
            {
                if (seen is not { Items.IsDefault: false })
                    throw new JsonException($"The log {log} has no items.");
                foreach (var sighting in seen.Items)
                    witness.Record(log, sighting);
            }
        }
        catch (JsonException damage)
        {
            throw new StoreException($"{_path} is damaged: {damage.Message} Delete the file; it holds no part of the registry.");
        }
    }

    /// <summary>Replaces the file atomically if the witness has seen something new.</summary>
    public void Save()
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(witness.Snapshot(), LogJson.Default.DictionaryGuidSightings);
        if (bytes.AsSpan().SequenceEqual(_saved))
            return;

        AtomicFile.Write(_path, bytes, options: AtomicWrite.Flush);
        _saved = bytes;
    }
}
