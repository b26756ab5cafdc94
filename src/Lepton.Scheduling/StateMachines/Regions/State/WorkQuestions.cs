using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>Questions about tasks that need several parts of the state.</summary>
internal static class WorkQuestions
{
    /// <summary>Some own work, guest or claim can use spare capacity.</summary>
    public static bool HasElastic(this IClaimView state) =>
        state.Queue.Elastic.Count > 0 || state.Placed.ElasticGuests > 0 || state.Claims.HasElastic;

    public static bool IsWithdrawn(QueuedJob job, int index) =>
        job.IsWithdrawn || job.PlaceOf(index) is TaskPlace.Withdrawn or TaskPlace.Stopping;

    /// <summary>The name of the queue that a task waits in or came from.</summary>
    public static string QueueOf(this IWorkView state, TaskId task) =>
        state.Queue.Find(task)?.Queue ?? state.Placed.Find(task)?.QueueName ?? state.Queue.Find(task.Job)?.Spec.Queue
        ?? (state.Guests.TryGetValue(task, out var guest) ? guest.Run.Queue : QueueSettings.DefaultName);

    /// <summary>The priority of a waiting task; null if the task is not known.</summary>
    public static int? PriorityOf(this IWorkView state, TaskId task) =>
        state.Queue.Find(task)?.Priority ?? state.Queue.Find(task.Job)?.Spec.Priority;

    /// <summary>Whether a waiting task lets a set-up attempt fetch the object of its split.</summary>
    public static bool FetchesObjectFirst(this IWorkView state, TaskId task) =>
        state.Queue.Find(task.Job)?.GroupOf(task.Index).Group is { } group
        ? group.Template.SplitsObjects && SetupRuns.FetchesObjectFirst(group.Template, group.InputOf(task.Index))
        : state.Queue.Find(task)?.Run is { } run && SetupRuns.FetchesObjectFirst(run.Template, run.Input);

    /// <summary>
    /// It could run here at some time. Only here is seen who else waits, so only here it may run beyond the minimum of
    /// its elastic array; elsewhere it is work like any other.
    /// </summary>
    public static bool IsAtHome(this IRoutingView state, TaskShape shape, string queue) =>
        shape.Allows(state.Self) && state.Hopeless.CouldEverFitHere(shape)
        && (state.QueueUsage.Find(queue) is not (>= 0 and var number) || state.Admission.Beyond(shape, number) is null);

    /// <summary>What a task that runs here could have if it stopped and began again; null: nothing.</summary>
    public static TaskShape? AdmitAgain(this IWorkView state, PlacedTask placed, TaskShape shape)
    {
        if (placed.Quota.Amounts is not { } charged) return null;
        var quotas = state.QueueUsage.QuotasOf(placed.Shape);
        quotas.Release(placed.Quota.Queue, charged);
        var admitted = state.Admission.Admit(shape, placed.Quota.Queue);
        quotas.Charge(placed.Quota.Queue, charged);
        return admitted;
    }

    /// <summary>Answers a question as if these running tasks had returned their quota.</summary>
    public static T WithoutCharges<T>(this IWorkView state, List<PlacedTask> leaving, Func<T> ask)
    {
        var charged = leaving.FindAll(placed => placed.Quota.Amounts is not null);
        foreach (var one in charged) state.QueueUsage.QuotasOf(one.Shape).Release(one.Quota.Queue, one.Quota.Amounts!);
        var answer = ask();
        foreach (var one in charged) state.QueueUsage.QuotasOf(one.Shape).Charge(one.Quota.Queue, one.Quota.Amounts!);
        return answer;
    }

    /// <summary>Some node here, or a machine that a pool could rent, could fit it if it were empty.</summary>
    public static bool CouldEverFitHere(this IRoutingView state, TaskShape shape) =>
        state.Hopeless.CouldEverFitHere(shape) || state.Ledger.Rentable.Fitting(shape).Length > 0;
}
