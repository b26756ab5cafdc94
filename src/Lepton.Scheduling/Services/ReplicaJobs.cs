using System.Globalization;
using Lepton.Model;

namespace Lepton.Scheduling.Services;

/// <summary>Makes the job of a replica.</summary>
internal static class ReplicaJobs
{
    private const string Letters = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
    private const int KeyLength = 26;

    /// <summary>The id is drawn, so that a store that has gone back hands none out a second time.</summary>
    public static JobId NewId(RegionId region, ref SeedStream chance)
    {
        Span<char> key = stackalloc char[KeyLength];
        for (var i = 0; i < key.Length; i++) key[i] = Letters[chance.Next(i == 0 ? 8 : Letters.Length)];
        return new JobId(region, new string(key));
    }

    /// <summary>Asks whether a region could ever run a replica.</summary>
    public static AskOutlook Check(ServiceRevision revision, ServiceRules rules, RegionId region)
    {
        var spec = rules.AsChecked(revision.Spec);
        var group = spec.Groups[0] with { Template = spec.Groups[0].Template with { Regions = [region] } };
        return new AskOutlook(spec with { Groups = [group] }, []) { WithoutPosition = true };
    }

    /// <summary>The job is bound to its region, so that it is never a guest and outlives the others.</summary>
    public static SubmitJob Submit(Replica replica, ServiceRevision revision, ServiceRules rules)
    {
        var group = revision.Spec.Groups[0];
        var template = group.Template with
        {
            Regions = [replica.Job.Owner],
            Replica = group.Template.Replica! with
            {
                Drain = rules.Drain,
                Replaces = replica.Replaces,
                EarlyFailures = replica.EarlyFailures,
            },
        };
        if (replica.ReclaimBound is { } bound)
        {
            // The grace period of a borrowing replica includes its drain.
            var ticks = Math.Max(template.Grace.Ticks, Math.Min(bound.Ticks, (rules.Drain + template.Grace).Ticks));
            template = template with { Preemptible = true, Grace = TimeSpan.FromTicks(ticks) };
        }

        var title = string.Create(
            CultureInfo.InvariantCulture, $"# Replica {replica.Job} of revision {revision.Number}\n");
        var spec = revision.Spec with
        {
            Groups = [group with { Template = template }],
            Source = title + revision.Spec.Source,
        };
        return new SubmitJob(replica.Job, spec, replica.Job.Key);
    }
}
