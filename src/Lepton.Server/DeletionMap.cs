using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Tells clients what was deleted of a job.</summary>
internal static class DeletionMap
{
    public static JobDeletion Of(Deletion deletion) => new()
    {
        Part = JsonNamingPolicy.CamelCase.ConvertName(deletion.Part.ToString()),
        By = deletion.By,
        At = deletion.At,
        Region = deletion.Region?.Value,
    };

    /// <summary>The error for a file that is missing because of a deletion; null: none has taken it.</summary>
    public static LeptonException? Explain(JobDescription job, DeletedPart part, RegionId region, string what) =>
        job.Deletions.Taking(part, region) is { } deletion
            ? LeptonException.Of(ProblemCodes.NotFound, $"{what} {deletion.Words}.")
            : null;
}
