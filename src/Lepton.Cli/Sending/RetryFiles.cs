using Lepton.Specs;

namespace Lepton.Cli.Sending;

/// <summary>Gives a retry new files.</summary>
internal static class RetryFiles
{
    /// <summary>Uploads the folder, and returns the changes that put it in the place of the job's files.</summary>
    public static async Task<IReadOnlyList<string>> Changes(CommandContext context, string job, string folder)
    {
        var source = (await context.Lepton.GetJobAsync(job, context.Cancel)).Spec;
        var document = SpecReader.Read(source, SpecFormat.Detect, SpecContext.None).Document;
        var places = (document?.Tasks ?? []).Select(task => (Path: $"tasks.{task.Name}.files", task.Files))
            .Prepend((Path: "files", document?.Files))
            .Where(place => place.Files is not null)
            .ToList();
        if (document is null || places.DistinctBy(place => place.Files!.Uri).Count() > 1)
        {
            throw new UsageException(
                $"--files replaces one folder, and the tasks of job {job} have several.", "Submit its spec again.");
        }

        var local = new InputDocument { Uri = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder)) };
        var sent = (await new SentFiles(context, [], isToSubmit: true).Of(document with { Files = local })).Files!;
        return
        [
            .. places.Select(place => place.Path).DefaultIfEmpty("files")
                .Select(path => $$"""{{path}}={uri: "{{sent.Uri}}", region: "{{sent.Region}}"}"""),
        ];
    }
}
