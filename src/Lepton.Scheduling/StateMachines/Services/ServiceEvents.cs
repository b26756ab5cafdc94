using Lepton.Model;
using Lepton.Scheduling.Shell;
using static System.FormattableString;

namespace Lepton.Scheduling.StateMachines.Services;

/// <summary>Derives the events and webhook calls of a service from a change of its row.</summary>
internal readonly struct ServiceEvents(ServiceRow row, RegionId self, Moment now, Effects effects)
{
    private ServiceDefinition Definition => row.Definition;

    public void TellChangesSince(ServiceRow before)
    {
        if (row.LastFailure is { } failure && failure != before.LastFailure)
        {
            var text = $"A replica of service {Definition.Service} has failed: {failure.Why}";
            Tell("ReplicaFailed", text, EventLevel.Warning, failure.Job);
        }

        if (row.Failures >= CrashLoop.Failures && before.Failures < CrashLoop.Failures)
        {
            Announce("failing", row.Revision, $"keeps failing to start in {self}", row.LastFailure!.Why);
        }

        if (row.Settled != before.Settled) Announce("updated", row.Settled, $"runs on all replicas in {self}");
        if (Definition.Version != before.Definition.Version && IsAnnouncer()) TellChangesSince(before.Definition);
    }

    private void TellChangesSince(ServiceDefinition before)
    {
        var current = Definition.Current;
        if (current == before.Current)
        {
            if (before.HasCanary && !Definition.HasCanary) Announce("promoted", current, "is promoted");
        }
        else if (Definition.IsRolledBack)
        {
            var what = Invariant($"is rolled back to revision {Definition.Find(current)!.Number}");
            Announce("rolledBack", before.Current, what, Definition.Find(before.Current)?.Failure);
        }
        else if (Definition.HasCanary)
        {
            Announce("canary", current, Invariant($"starts as a canary for {Definition.Rules.Canary!.Percent} %"));
        }
    }

    /// <summary>The region that made a change announces it, or else the service's first region.</summary>
    private bool IsAnnouncer() => !Definition.Regions.IsEmpty
        && Definition.Regions[Math.Max(0, Definition.Regions.IndexOf(new(Definition.Version.Region!)))] == self;

    private void Announce(string type, ServiceVersion revision, string what, string? cause = null)
    {
        if (Definition.Find(revision) is not { Number: var number }) return;
        var text = Invariant($"Revision {number} of service {Definition.Service} {what}");
        var kind = $"Service{char.ToUpperInvariant(type[0])}{type[1..]}";
        if (cause is null) Tell(kind, $"{text}.", EventLevel.Info, job: null);
        // The cause may quote the program, and every region shows an event that names no job.
        else Tell(kind, Definition.Residency is null ? $"{text}: {cause}" : $"{text}.", EventLevel.Warning, job: null);

        effects.Drop((_, sent) => sent is CallServiceWebhook older && older.Type == type);
        foreach (var name in Definition.Rules.Notify?.Names ?? [])
        {
            var call = new CallServiceWebhook(name, Definition.Service, self, type, number, $"{text}.", cause, now.At);
            effects.Send(Definition.Service.In(self), call, SendMode.Owed);
        }
    }

    private void Tell(string kind, string text, EventLevel level, JobId? job) => effects.Tell(new EventRow
    {
        Id = Invariant($"{SeedStream.For(now.Seed, $"{row.Key} {kind} {job}").NextUInt64() >> 24:x10}"),
        At = now.At,
        Kind = kind,
        Level = level,
        Text = text,
        Tenant = Definition.Service.Team.Value,
        Job = job,
    });
}
