using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Gives a job with a deadline its quote, and warns if it cannot end in time or within its budget.</summary>
internal sealed class DeadlineCheck(StartCheck starts)
{
    /// <remarks>A schedule has no quote, but each of its jobs. A job whose owner does not answer has none.</remarks>
    public async Task Quote(Submission job, CancellationToken cancel)
    {
        // A retry starts from the earlier job's spec.
        if (job.Spec.Quote is not null) job.Spec = job.Spec with { Quote = null };
        var spec = job.Spec;
        if (spec.Schedule is not null || spec.Groups.All(group => group.Template.Due is null)) return;
        if (await job.AcceptedBefore() is { } first)
        {
            job.Spec = spec with { Quote = first.Quote };
            return;
        }

        Outlooks outlooks;
        try
        {
            outlooks = await starts.AskAlone(spec, job.Owner, cancel);
        }
        catch (LeptonException)
        {
            return;
        }

        job.Spec = spec with { Quote = outlooks.Quote };
        if (outlooks.DeadlineRisk is { } risk)
        {
            job.Note(spec.Groups.Any(group => group.Template.Deadline is not null)
                ? $"deadline: {risk}. Work is stopped at its deadline."
                : $"deadline: {risk}. Late work continues. To end it, set timeLimit.");
        }

        if (outlooks.Quote is { } quote && spec.Budget is { } budget && budget.UsdMicros < quote.Expected)
        {
            job.Note(
                $"budget: {TeamBudget.Usd(budget.UsdMicros)} is below the expected cost of "
                + $"{TeamBudget.Usd(quote.Expected)}.");
        }
    }
}
