using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Environments;

/// <summary>Reads a job's files at its submit, so that placement knows which nodes have its environments.</summary>
internal sealed class SetupResolver(RegionId self, Func<ArtifactRef, CancellationToken, Task<Stream>>? openContent)
{
    /// <summary>The spec with the file and key of each set-up, and a note for each file that was found.</summary>
    /// <exception cref="LeptonException">The files cannot be read, or lack what a set-up needs.</exception>
    public async Task<(JobSpec Spec, ImmutableArray<string> Notes)> Resolve(JobSpec spec, CancellationToken cancel)
    {
        var tasks = spec.Templates().Where(task => task.Setup is not null).ToList();
        if (tasks.Count == 0) return (spec, []);
        var listings = new Dictionary<InputRef, FileListing>();
        foreach (var alike in tasks.Where(task => task.Files is not null).GroupBy(task => task.Files!))
        {
            var named = alike.Select(task => task.Setup!.File).OfType<string>().Union(TaskSetup.KnownFiles).ToHashSet();
            listings[alike.Key] = await Read(alike.Key, named, cancel);
        }

        TaskSetup? Resolved(TaskTemplate task) => task.Setup is null
            ? null
            : SetupKey.Of(task, spec.Tenant, task.Files is null ? new FileListing() : listings[task.Files]);
        var groups = spec.Groups.Select(group => group with { Template = group.Template.WithSetups(Resolved) });
        var found = tasks.Where(task => task.Setup!.Kind == SetupKind.Auto).Select(task => Resolved(task)!.File);
        return (
            spec with { Groups = [.. groups] },
            [.. found.Distinct().Select(file => $"setup: the environment is built from {file}.")]);
    }

    private async Task<FileListing> Read(InputRef files, IReadOnlySet<string> named, CancellationToken cancel)
    {
        if (openContent is null)
        {
            throw LeptonException.Of(
                ProblemCodes.InvalidSpec, "setup: this server stores no files.", "Submit the job to a silo.");
        }

        var sha256 = DataUri.Parse(files.Uri).Sha256!;
        try
        {
            var artifact = new ArtifactRef("files", files.Region ?? self, sha256, ArtifactReader.UnknownSize);
            await using var archive = await openContent(artifact, cancel);
            return await FileListing.Read(archive, named, cancel);
        }
        catch (Exception e) when (
            e is FileNotFoundException or InvalidDataException or EndOfStreamException or FormatException)
        {
            throw LeptonException.Of(
                ProblemCodes.InvalidSpec,
                $"setup: the task's files cannot be read: {e.Message}",
                "Upload them as a tar file before the submit.",
                inner: e);
        }
        catch (Exception e) when (e is StoreUnavailableException or HttpRequestException or IOException)
        {
            throw LeptonException.Of(
                ProblemCodes.RegionUnreachable,
                $"setup: the task's files cannot be read now: {e.Message}",
                "Submit again when their region is back.",
                retryAfter: TimeSpan.FromSeconds(2),
                inner: e);
        }
    }
}
