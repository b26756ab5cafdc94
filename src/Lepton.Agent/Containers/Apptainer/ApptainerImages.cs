using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Lepton.Agent.Attempts;
using Lepton.Agent.Environments;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Containers.Apptainer;

/// <summary>An image that lies unpacked on this node.</summary>
/// <param name="Stamp">The size and time of its SIF file; empty for an image from a registry.</param>
/// <param name="WorkFolder">Its WORKDIR, which Apptainer itself ignores.</param>
internal sealed record UnpackedImage(string Root, string Stamp, string WorkFolder);

/// <summary>Unpacks each image once into a folder of the environment store, which evicts it like the others.</summary>
/// <remarks>
/// A SIF file is unpacked too. Without root it would be mounted by FUSE, which many nodes forbid. That mount also ends
/// with the container's first process, while the children of a shell may still be saving a checkpoint.
/// </remarks>
internal sealed class ApptainerImages(ApptainerEngine engine, EnvironmentStore store)
{
    private const int LargestConfig = 1 << 20;

    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = new(StringComparer.Ordinal);

    public ApptainerEngine Engine => engine;

    /// <param name="image">The task's image, with the path of its volume filled in.</param>
    /// <exception cref="PreparationException">The image cannot be had.</exception>
    public async Task<UnpackedImage> Get(Assignment assignment, string image, CancellationToken cancel)
    {
        var (home, stamp) = (store.EnterImage(assignment), StampOf(image));
        var (record, turn) = (Path.Combine(home, "ready"), _turns.GetOrAdd(home, _ => new(1)));
        await turn.WaitAsync(cancel);
        try
        {
            var known = File.Exists(record) ? AgentJson.Read<UnpackedImage>(File.ReadAllText(record)) : null;
            if (known?.Stamp == stamp) return known;

            // Running tasks may still use the earlier content of a file that has changed.
            var unused = known is null || !store.IsImageShared(assignment) ? Directory.GetDirectories(home) : [];
            File.Delete(record);
            foreach (var folder in unused) new ConfinedFolder(folder).TryDelete();
            var made = await Unpack(image, Path.Combine(home, Guid.NewGuid().ToString("N")[..8]), stamp, cancel);
            WholeFile.Write(record, AgentJson.Write(made));
            return made;
        }
        finally
        {
            turn.Release();
            store.Tell();
        }
    }

    /// <summary>Apptainer refuses a name with both a tag and a digest, of which Docker ignores the tag.</summary>
    internal static string SourceOf(string image)
    {
        if (TaskImages.IsFile(image)) return image;
        if (image.Contains("://", StringComparison.Ordinal))
        {
            throw new PreparationException($"The image '{image}' has a scheme. Write it as for Docker, without one.");
        }

        var (digest, tag) = (image.IndexOf('@', StringComparison.Ordinal), image.LastIndexOf('/') + 1);
        tag = image.IndexOf(':', tag);
        return $"docker://{(tag >= 0 && tag < digest ? image.Remove(tag, digest - tag) : image)}";
    }

    private static string StampOf(string image)
    {
        if (!TaskImages.IsFile(image)) return "";
        var file = new FileInfo(image);
        if (file.Exists) file = file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file;
        return file.Exists
            ? FormattableString.Invariant($"{file.Length} {file.LastWriteTimeUtc.Ticks}")
            : throw new PreparationException($"The image '{image}' is not a file on this machine.");
    }

    /// <summary>Reads an image's configuration. A SIF file holds only its inner part.</summary>
    private static string? WorkFolderIn(string text)
    {
        try
        {
            var config = JsonNode.Parse(text) as JsonObject;
            return $"{(config?["config"] as JsonObject ?? config)?["WorkingDir"]}" is ['/', ..] path ? path : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task<UnpackedImage> Unpack(string image, string root, string stamp, CancellationToken cancel)
    {
        var scratch = Directory.CreateDirectory($"{root}.downloads").FullName;
        try
        {
            for (var tried = 1; ; tried++)
            {
                string[] build = ["build", "--force", "--fix-perms", "--sandbox", root, SourceOf(image)];
                var built = await engine.Call(build, ImageFetch.PullLimit, cancel, scratch);
                if (built.Ok) break;
                if (stamp != "") throw new PreparationException($"The image '{image}' cannot be read: {built.Why}.");
                await ImageFetch.BeforeRetry(image, built, tried, cancel);
            }

            var configs = stamp == "" ? Downloaded(scratch) : await Embedded(image, cancel);
            return new(root, stamp, configs.Select(WorkFolderIn).FirstOrDefault(path => path is not null) ?? "/");
        }
        finally
        {
            new ConfinedFolder(scratch).TryDelete();
        }
    }

    /// <summary>The small blobs of a pull, one of which is the configuration.</summary>
    private static IEnumerable<string> Downloaded(string scratch) =>
        from folder in new DirectoryInfo(scratch).EnumerateDirectories("sha256", SearchOption.AllDirectories)
        from blob in folder.EnumerateFiles()
        where blob.Length < LargestConfig
        select File.ReadAllText(blob.FullName);

    /// <summary>The JSON objects in a SIF file, one of which is the configuration if it had one.</summary>
    private async Task<IEnumerable<string>> Embedded(string file, CancellationToken cancel)
    {
        var listed = await engine.Call(["sif", "list", file], ImageFetch.PullLimit, cancel);
        var texts = new List<string>();
        foreach (var line in listed.Output.Split('\n').Where(line => line.Contains("|JSON", StringComparison.Ordinal)))
        {
            string[] dump = ["sif", "dump", line.Split('|')[0].Trim(), file];
            texts.Add((await engine.Call(dump, ImageFetch.PullLimit, cancel)).Output);
        }

        return texts;
    }
}
