using System.Text.RegularExpressions;
using Lepton.Model;

namespace Lepton.Cloud.Slurm;

/// <summary>Gets machines as jobs of a Slurm cluster, with the rights of an ordinary user.</summary>
internal sealed partial class SlurmProvider(SlurmCluster cluster) : IMachineProvider, IDisposable
{
    /// <summary>Launches and terminations take turns, which spares the controller and the login node.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    public Task<ProviderAnswer> Launch(MachineOrder order, CancellationToken cancel) => WithJobsOf(
        order.Scope,
        order.Name,
        async jobs => jobs is [var known, ..] ? new(ProviderOutcome.Ok) { Id = known.Id } : await Submit(order, cancel),
        cancel);

    /// <summary>Cancels the whole job. The pool asks for that only when all of its nodes are empty.</summary>
    public Task<ProviderAnswer> Terminate(PoolScope scope, string name, CancellationToken cancel) =>
        WithJobsOf(scope, name, jobs => Cancel(jobs.FindAll(job => job.End is null), cancel), cancel);

    public async Task<Reply> List(PoolScope scope, CancellationToken cancel)
    {
        var (all, failure) = await Jobs(scope, cancel);
        if (failure is not null) return failure;
        var jobs = all.DistinctBy(job => job.First).ToList();
        var listed = from job in jobs
                     where job.End is null
                     from name in job.Machines
                     select new ListedMachine(name, job.Id, null)
                     {
                         Allocation = job.First, PendingReason = job.PendingReason,
                     };
        var ended = from job in jobs
                    where job.End is not null
                    let why = $"Slurm job {job.Id} is {job.State}. Its output is in {cluster.Logs}/{job.First}.log."
                    from name in job.Machines
                    select new EndedMachine(name, new(job.End!.Value, why));
        return new MachineList([.. listed]) { Ended = [.. ended] };
    }

    public void Dispose() => _turn.Dispose();

    private static ProviderAnswer Unknown(string why) => new(ProviderOutcome.Unknown, ProviderText.Line(why));

    /// <summary>Only its message tells a refusal of sbatch from an answer that was lost.</summary>
    [GeneratedRegex(
        "timed out|unable to contact|zero bytes|connect|communication|temporarily|unexpected m|standby",
        RegexOptions.IgnoreCase)]
    private static partial Regex LostAnswer();

    [GeneratedRegex("^([0-9]+)(;.*)?$")]
    private static partial Regex JobId();

    private async Task<ProviderAnswer> WithJobsOf(
        PoolScope scope, string machine, Func<List<SlurmJob>, Task<ProviderAnswer>> act, CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            var (jobs, failure) = await Jobs(scope, cancel);
            return failure ?? await act(jobs.FindAll(job => job.Machines.Contains(machine)));
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>The running jobs come first, then the pending ones, then those that have lately ended.</summary>
    private async Task<(List<SlurmJob> Jobs, ProviderAnswer? Failure)> Jobs(PoolScope scope, CancellationToken cancel)
    {
        var squeue = SlurmShell.Command(
            ["squeue", .. cluster.Selection, "--me", "--all", "--states=all", "-h", $"--format={SlurmJob.Format}"]);
        var (exit, lines, errors) = await SlurmShell.Run(cluster.Shell, squeue, cancel);
        if (exit != 0) return ([], Unknown($"squeue failed. {errors}"));
        var jobs = lines.Select(line => SlurmJob.Parse(line, scope)).OfType<SlurmJob>();
        return ([.. jobs.OrderBy(job => (job.End is not null, job.PendingReason is not null))], null);
    }

    private async Task<ProviderAnswer> Submit(MachineOrder order, CancellationToken cancel)
    {
        if (order.Allocation is not { } times) return new(ProviderOutcome.Refused, "The type has no wallTime.");
        var submission = new SlurmSubmission(cluster, order, times);
        var (exit, lines, errors) = await SlurmShell.Run(cluster.Shell, submission.ToShell(), cancel);
        if (exit == 0 && lines is [.., var last] && JobId().Match(last) is { Success: true } id)
        {
            return new(ProviderOutcome.Ok) { Id = id.Groups[1].Value };
        }

        errors = submission.Agents.Aggregate(errors, (text, agent) => agent.Redact(text));
        if (exit is null or 0 or (> 128 and < 255) || LostAnswer().IsMatch(errors))
        {
            return Unknown($"sbatch gave no job id. {errors}");
        }

        // A refusal would keep the pool from the type's other partitions too.
        var outcome = errors.Contains("accounting/QOS policy", StringComparison.Ordinal) ? ProviderOutcome.Quota
            : errors.Contains("partition not available", StringComparison.Ordinal) ? ProviderOutcome.NoCapacity
            : ProviderOutcome.Refused;
        return new(outcome, ProviderText.Line(errors));
    }

    private async Task<ProviderAnswer> Cancel(List<SlurmJob> jobs, CancellationToken cancel)
    {
        if (jobs.Count == 0) return new(ProviderOutcome.Ok);
        var scancel = SlurmShell.Command(["scancel", .. cluster.Selection, .. jobs.Select(job => job.Id)]);
        var (exit, _, errors) = await SlurmShell.Run(cluster.Shell, scancel, cancel);
        return exit == 0 ? new(ProviderOutcome.Ok) : Unknown($"scancel failed. {errors}");
    }
}
