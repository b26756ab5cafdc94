using System.Diagnostics;
using System.Security.Cryptography;

namespace Lepton.Benchmarks.Buckets;

/// <summary>A temporary file of random bytes that every user may read.</summary>
internal sealed class LargeFile : IDisposable
{
    public LargeFile(int mib)
    {
        var block = new byte[1 << 20];
        using var file = File.Create(Path);
        for (Bytes = 0; Bytes < (long)mib << 20; Bytes += block.Length)
        {
            Random.Shared.NextBytes(block);
            file.Write(block);
        }

        file.Flush(flushToDisk: true);
    }

    public string Path { get; } = System.IO.Path.Combine(System.IO.Path.GetTempPath(), $"lepton-{Guid.NewGuid():N}");

    public long Bytes { get; }

    /// <summary>A script that copies it, and makes the copy unlike every other one.</summary>
    public string CopyTo(string target) => $"cp {Path} {target} && echo $LEPTON_TASK_ID >>{target} && sync {target}";

    /// <summary>The time to hash the file, copy it and sync the copy, one after the other.</summary>
    public double HashCopySyncMs()
    {
        var (began, copy) = (Stopwatch.GetTimestamp(), Path + ".copy");
        using (var source = new FileStream(Path, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 20))
        {
            SHA256.HashData(source);
        }

        File.Copy(Path, copy);
        using (var written = new FileStream(copy, FileMode.Open)) written.Flush(flushToDisk: true);
        var took = Stopwatch.GetElapsedTime(began).TotalMilliseconds;
        File.Delete(copy);
        return took;
    }

    public void Dispose() => File.Delete(Path);
}
