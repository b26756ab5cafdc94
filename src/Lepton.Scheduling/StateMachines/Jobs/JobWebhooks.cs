using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>Owes the calls of a job's webhooks from its end on, so that a restart loses none.</summary>
internal static class JobWebhooks
{
    /// <summary>Null when the region lists every webhook of the job for its team.</summary>
    public static Refused? Unlisted(JobSpec spec, RegionSettings settings)
    {
        if (spec.Notify.IsDefaultOrEmpty) return null;
        var listed = settings.Webhooks.OrEmpty().Where(hook => hook.Takes(spec.Tenant)).Select(hook => hook.Name);
        if (spec.Notify.Except(listed).FirstOrDefault() is not { } unknown) return null;
        return new Refused(
            RefusalCode.Invalid,
            $"notify: region {settings.Region} has no webhook '{unknown}' for team {spec.Tenant}.",
            listed.Any()
                ? $"Use one of: {string.Join(", ", listed)}."
                : "An operator lists webhooks in the region file: see webhooks.md.");
    }

    public static void Call(JobRow ended, Effects effects)
    {
        foreach (var name in ended.Spec.Notify.OrEmpty())
        {
            effects.Send(Address.Of(ended.Job), new CallWebhook(name), SendMode.Owed);
        }
    }

    public static JobRow Answered(JobRow row, CallWebhook call, Reply reply) => row with
    {
        Webhooks = (row.Webhooks ?? ImmutableSortedDictionary<string, string>.Empty)
            .SetItem(call.Name, reply is Refused refused ? refused.Text : ""),
    };
}
