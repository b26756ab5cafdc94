using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Maps the incidents of a job to the API.</summary>
internal static class IncidentMap
{
    public static JobIncident Of(Incident incident, JobSpec job) => new()
    {
        Number = incident.Number,
        At = incident.At,
        Task = incident.Attempt.Task.ToString(),
        Attempt = incident.Attempt.Number,
        Rank = incident.Rank,
        Role = job.TemplateOf(incident.Attempt.Task.Index).Role()?.Name,
        Node = incident.Node?.ToString(),
        Cause = incident.Cause.ToString(),
        Message = incident.Message,
        LastLines = [.. incident.LastLines?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? []],
        Followers = incident.Followers.OrEmpty(),
        Restarted = incident.Restarted,
        UsedRetry = incident.UsedRetry,
    };
}
