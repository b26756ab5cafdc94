using System.Collections.Immutable;
using System.Security.Cryptography;
using Orleans.Serialization;

namespace Lepton.Grains.Storage;

/// <summary>Keeps counted periods over a restart. It is a cache, so a failure only costs another count.</summary>
internal sealed class SumsFile(string path, Serializer serializer)
{
    public ImmutableList<CountedPeriod> Read()
    {
        try
        {
            var content = File.ReadAllBytes(path);
            var sums = content.AsSpan(Math.Min(content.Length, SHA256.HashSizeInBytes));
            return content.AsSpan().StartsWith(SHA256.HashData(sums))
                ? [.. serializer.Deserialize<CountedPeriod[]>(sums)!]
                : [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or SerializerException)
        {
            return [];
        }
    }

    public void Write(ImmutableList<CountedPeriod> periods)
    {
        try
        {
            var sums = serializer.SerializeToArray(periods.ToArray());
            AtomicFile.Write(path, [.. SHA256.HashData(sums), .. sums], AtomicFile.Options.NoSync);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The older file is corrected after it is read.
        }
    }
}
