using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>Joins the explanation of a task with what each feature adds to it.</summary>
internal sealed class TaskExplainer(RegionBooks books, Explanations explanations, Func<Reply, Reply> addProposals)
{
    public Reply Explain(TaskId task, Moment now)
    {
        var explained = SpotWords.AddTo(addProposals(explanations.Explain(task, now)), books);
        explained = ModelWords.AddTo(OrderWords.AddTo(explained, books, now), books, now);
        explained = CopyWords.AddTo(ShareWords.AddTo(explained, books, now), books);
        return BidWords.AddTo(UsageWords.AddTo(CrashLoopWords.AddTo(explained, books), books), books, now);
    }
}
