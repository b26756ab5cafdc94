using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Folders;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Transfers;

/// <summary>Brings what a task reads onto the machine: its input, files, secrets and outputs of other tasks.</summary>
internal sealed class Staging(IRegionData data, DataCache cache, TenantId team)
{
    /// <summary>How long a region may fail to answer before the attempt ends, and its task waits again.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Where an artifact is looked for first whose spec names no region: where the job was given.</summary>
    public required RegionId Home { get; init; }

    /// <summary>The task sees its inputs on a read-only mount, so they may be the cache's own files.</summary>
    public bool IsMounted { get; init; }

    public ArtifactSource Artifacts => new(data, Limit);

    public CachedArtifacts Cached => new(cache, team, Artifacts);

    /// <summary>Path of the input on this machine.</summary>
    public async Task<string> Input(InputRef input, AttemptFolder folder, CancellationToken cancel)
    {
        var uri = DataUri.Parse(input.Uri);
        if (uri.Scheme is DataScheme.File or DataScheme.None) return FileSource.PathOf(uri);
        if (uri.Scheme != DataScheme.Artifact)
        {
            throw new PreparationException(
                $"The input '{uri}' is neither a file:// path nor an artifact:. "
                + "Put the file on the machine and name it as file:///path.");
        }

        var (draft, name) = (folder.NewDraft(), $"input/{uri.Sha256}");
        var artifact = new ArtifactRef("", input.Region ?? Home, uri.Sha256!, input.SizeBytes);
        await Cached.Put(artifact, draft, IsMounted, $"input '{uri}'", cancel);
        folder.Confine(folder.Inputs).MoveIn(draft, name);
        return Path.Combine(folder.Inputs, name);
    }

    /// <summary>Secrets of the task, by the variable that each becomes.</summary>
    public async Task<IReadOnlyDictionary<string, string>> Secrets(Assignment assignment, CancellationToken cancel)
    {
        if (!BatchScripts.NeedsKey(assignment.Run) && assignment.Run.Template.Secrets is not { Count: > 0 })
        {
            return new Dictionary<string, string>();
        }

        try
        {
            return await Patience.Try(Limit, c => data.Secrets(assignment.Attempt, c), cancel);
        }
        catch (StoreUnavailableException away)
        {
            throw new PreparationException($"The region does not give the secrets of the task: {away.Message}", away) { MayWorkLater = true };
        }
        catch (Exception refused) when (refused is InvalidDataException or InvalidOperationException)
        {
            throw new PreparationException($"The secrets of the task cannot be fetched: {refused.Message}", refused);
        }
    }

    /// <summary>Lays out in the working folder what the task brings along.</summary>
    public async Task Files(InputRef files, AttemptFolder folder, CancellationToken cancel)
    {
        var sha256 = DataUri.Parse(files.Uri).Sha256
            ?? throw new PreparationException($"The files of the task, '{files.Uri}', are not an artifact.");
        var artifact = new ArtifactRef("", files.Region ?? Home, sha256, files.SizeBytes);
        try
        {
            var spare = Path.Combine(folder.Path, "files");
            await using var archive = await Cached.Open(artifact, spare, "files of the task", cancel);
            await FolderUnpacker.Unpack(archive, folder.Work, cancel);
        }
        catch (Exception failure) when (
            failure is InvalidDataException or PreparationException { InnerException: FileNotFoundException })
        {
            var why = (failure is PreparationException ? failure.InnerException! : failure).Message;
            throw new PreparationException($"The files of the task cannot be fetched: {why}", failure);
        }
    }

    /// <summary>Lays outputs of other tasks out as <c>in/GROUP/INDEX/NAME</c>.</summary>
    public async Task Upstream(RunSpec run, AttemptFolder folder, CancellationToken cancel)
    {
        if (run.Upstream.IsDefaultOrEmpty) return;
        foreach (var output in run.Upstream)
        {
            if (output.Result is { Phase: not TaskPhase.Succeeded }) continue;
            var top = Path.Combine(GroupFolder(output.Group, folder), $"{output.IndexInGroup}");
            var target = folder.Confine(top);
            target.MakeFolder();
            var declared = (await All(output, folder, cancel)).OrEmpty().RemoveAll(one => one.IsUndeclared);
            var links = OutputLinks.Of(declared);
            foreach (var artifact in declared.Where(one => one.IsFile && !OutputLinks.Covers(links, one)))
            {
                var draft = folder.NewDraft();
                var what = $"output '{artifact.Name}' of {output.Group}/{output.IndexInGroup}";
                await Cached.Put(artifact, draft, IsMounted && !artifact.IsExecutable, what, cancel);
                if (artifact.IsExecutable) FileRights.MakeExecutable(draft);
                target.MoveIn(draft, artifact.Name);
            }

            OutputLayout.Complete(folder, top, declared, links);
        }
    }

    /// <summary>Of a task with very many outputs the record names only the first, and the list of all.</summary>
    private async Task<ImmutableArray<ArtifactRef>> All(
        UpstreamOutput output, AttemptFolder folder, CancellationToken cancel)
    {
        if (OutputList.In(output.Artifacts) is not { } list) return output.Artifacts;
        var path = Path.Combine(folder.Path, $"{list.Sha256}.json");
        var what = $"list of the outputs of {output.Group}/{output.IndexInGroup}";
        await using var content = await Cached.Open(list, path, what, cancel);
        return await OutputList.Read(content, cancel);
    }

    /// <summary>Folder below which the outputs of a group lie.</summary>
    public static string GroupFolder(string group, AttemptFolder folder) => Inside(folder.Inputs, group);

    /// <summary>Checks only the text. It suits a path that the task is told, or a folder without links.</summary>
    public static string Inside(string folder, string name)
    {
        var path = Path.GetFullPath(Path.Combine(folder, name));
        return path.StartsWith(folder + Path.DirectorySeparatorChar, StringComparison.Ordinal)
            ? path
            : throw new PreparationException($"The file name '{name}' leads out of its folder.");
    }
}
