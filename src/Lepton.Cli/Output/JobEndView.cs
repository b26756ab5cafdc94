using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>What <c>lepton status</c> adds for a job as a whole: usage, awaited jobs, webhooks and retention.</summary>
internal static class JobEndView
{
    public static void Show(CommandContext context, JobDetail job)
    {
        foreach (var line in IncidentView.Lines(job.Incidents ?? [], context.Now)) context.Print.Line(line);
        if (job.Hold is { } hold)
        {
            var reason = hold.Reason is null ? "" : $": {hold.Reason}";
            context.Print.Line($"held by {hold.By} for {Words.Span(context.Now - hold.Since)}{reason}");
        }

        if (job.WaitsFor is { } awaited) context.Print.Line($"starts after {string.Join(", ", awaited)}");
        foreach (var prefix in job.OutputsTo ?? []) context.Print.Line($"outputs to {prefix}");
        if (job.EndedAt is not null)
        {
            ShowUsage(context, job);
            foreach (var hook in job.Webhooks ?? [])
            {
                context.Print.Line($"webhook {hook.Name}: {hook.State}{(hook.Message is { } why ? $". {why}" : "")}");
            }
        }

        foreach (var line in RetentionWords.Deleted(job, withLogs: true)) context.Print.Line(line);
        RetentionWords.Note(context, job);
    }

    private static void ShowUsage(CommandContext context, JobDetail job)
    {
        foreach (var group in job.Groups)
        {
            if (group.Usage is not { } usage) continue;
            var whose = job.Groups.Length > 1 ? $"{group.Name} " : "";
            var most = group.Total > 1 ? " at most" : "";
            context.Print.Line($"{whose}used{most}: {string.Join(", ", Amounts(usage))}");
            if (usage.Proposed is not { } better) continue;
            var memory = better.MemoryBytes % (1L << 30) == 0
                ? $"{better.MemoryBytes >> 30}GiB"
                : $"{better.MemoryBytes >> 20}MiB";
            context.Print.Line($"  proposed: resources: {{cpus: {Words.Cpus(better)}, memory: {memory}}}");
        }
    }

    private static IEnumerable<string> Amounts(GroupUsage usage)
    {
        if (usage.MilliCpu is { } cpus) yield return $"{Words.Cpus(cpus / 10 * 10)} of {Words.Cpus(usage.Asked)} cpus";
        if (usage.RanOutOfMemory == true) yield return $"more than {Words.Memory(usage.Asked)} of memory";
        else if (usage.MemoryBytes is { } bytes) yield return $"{Words.Bytes(bytes)} of {Words.Memory(usage.Asked)}";
        if (usage.GpuMemoryBytes is not { } device) yield break;
        var asked = usage.AskedGpuMemoryBytes is { } each ? $" (asked: {Words.Bytes(each)} a device)" : "";
        yield return $"{Words.Bytes(device)} of GPU memory{asked}";
    }
}
