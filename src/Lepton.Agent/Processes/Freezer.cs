namespace Lepton.Agent.Processes;

/// <summary>Freezes and thaws process trees. Requests that come together share one pass over /proc.</summary>
internal sealed class Freezer
{
    private readonly Lock _gate = new();
    private readonly Batch _freezing = new(ProcessTree.Freeze);
    private readonly Batch _thawing = new(ProcessTree.Thaw);
    private Task _last = Task.CompletedTask;

    public static Freezer Shared { get; } = new();

    public Task Freeze(ProcessTree tree) => Add(_freezing, tree);

    public Task Thaw(ProcessTree tree) => Add(_thawing, tree);

    private Task Add(Batch batch, ProcessTree tree)
    {
        lock (_gate)
        {
            batch.Trees.Add(tree);
            if (batch.Trees.Count == 1) batch.Done = _last = _last.ContinueWith(_ => Run(batch), TaskScheduler.Default);
            return batch.Done;
        }
    }

    private void Run(Batch batch)
    {
        ProcessTree[] trees;
        lock (_gate)
        {
            trees = [.. batch.Trees];
            batch.Trees.Clear();
        }

        batch.Signal(trees);
    }

    private sealed record Batch(Action<IReadOnlyCollection<ProcessTree>> Signal)
    {
        public List<ProcessTree> Trees { get; } = [];

        public Task Done { get; set; } = Task.CompletedTask;
    }
}
