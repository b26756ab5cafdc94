using Lepton.Contracts;

namespace Lepton.Hosting;

/// <summary>The folder of a region's blobs: it names their files and reports the failures of its disk.</summary>
internal sealed class BlobFolder(string root)
{
    public string Root => root;

    /// <summary>Files lie here until they are whole.</summary>
    public string Unfinished { get; } = Path.Combine(root, "unfinished");

    public string PathOf(string sha256)
    {
        Sha256Hex.Require(sha256);
        return Path.Combine(root, sha256[..2], sha256[2..]);
    }

    /// <summary>Lists the files whose name is a hash and an ending, one subfolder at a time.</summary>
    public IEnumerable<(string Sha256, FileInfo File)> Files(string ending) =>
        from folder in Guard(() => new DirectoryInfo(root).GetDirectories("??"))
        from file in Guard(() => folder.GetFiles("*" + ending))
        let sha256 = folder.Name + file.Name[..^ending.Length]
        where Sha256Hex.IsValid(sha256) && file.Exists
        select (sha256, file);

    /// <summary>Runs a call to the file system, which blocks, as a call of a blob store.</summary>
    public ValueTask<T> Run<T>(Func<T> work) => new(Guard(work));

    public ValueTask Run(Action work)
    {
        Guard(() =>
        {
            work();
            return 0;
        });
        return default;
    }

    public T Guard<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception e) when (IsDiskFailure(e))
        {
            throw Unavailable(e);
        }
    }

    public async ValueTask Await(Func<ValueTask> work)
    {
        try
        {
            await work();
        }
        catch (Exception e) when (IsDiskFailure(e))
        {
            throw Unavailable(e);
        }
    }

    private static bool IsDiskFailure(Exception e) => e is UnauthorizedAccessException or IOException;

    private StoreUnavailableException Unavailable(Exception e) => new(
        $"Artifacts in '{root}' cannot be read or written: {e.Message.TrimEnd('.')}. "
        + "The disk may be full or read-only.",
        false,
        e);
}
