using CsCheck;
using Lepton.Model;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Preempting;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Tests.Queueing.FairShare;

namespace Lepton.Scheduling.Tests.Queueing.Preempting;

public sealed class VictimSearchTests
{
    private static readonly DateTimeOffset Now = MachineHarness.Start.AddHours(1);
    private static readonly long[] Totals = [8, 8];

    private static readonly QueueSettings[] Queues =
        [Trees.Queue("all"), Trees.Queue("a", "all", 1, Trees.Cpu(4)), Trees.Queue("b", "all", 1, Trees.Cpu(4)), Trees.Queue("c", "all", 1, Trees.Cpu(0))];

    private static readonly Gen<RunningTask> Running = Gen.Select(
        Gen.Int[0, 1], Gen.Int[2, 4], Gen.Int[0, 2], Gen.Long[1, 3], Gen.Long[0, 2], Gen.Int[0, 90], Gen.Int[0, 4], (node, queue, priority, cpu, memory, minutes, checkpoint) =>
        Task(0, node, queue, priority, [cpu, memory], minutes, checkpoint == 0 ? null : TimeSpan.FromMinutes(checkpoint * 7)));

    private static readonly Gen<(RunningTask[] Tasks, Preemptor Wants)> Gangs = Gen.Select(
        Running.Array[0, 6], Gen.Int[2, 4], Gen.Int[0, 3], Gen.Long[1, 3].Array[2], Gen.Int[1, 3], (tasks, queue, priority, each, members) =>
        (tasks, new Preemptor(queue, priority, [.. each.Select(e => e * members)], members)));

    [Fact]
    public void Takes_the_least_work_lost_not_the_least_work_done()
    {
        var bench = new Bench(Trees.Queue("q"));
        RunningTask[] running =
        [
            Task(1, 0, 1, 1, [4, 0], minutes: 10),
            Task(2, 0, 1, 1, [4, 0], minutes: 50, checkpoint: TimeSpan.FromMinutes(7)),         // 1 minute since the last one
        ];

        var victims = bench.Find(new Preemptor(1, 5, [4, 0]), running, (0, [0, 0]));

        Assert.Equal(2, Assert.Single(victims!.Tasks).Task.Index);
    }

    [Fact]
    public void Leaves_alone_equals_the_young_and_what_may_not_be_put_off()
    {
        var bench = new Bench(TimeSpan.FromMinutes(5), Trees.Queue("q"));
        var preemptor = new Preemptor(1, 5, [4, 0]);

        Assert.Null(bench.Find(preemptor, [Task(1, 0, 1, 5, [4, 0], 10)], (0, [0, 0])));
        var young = bench.Find(preemptor, [Task(1, 0, 1, 1, [4, 0], 4)], (0, [0, 0]));
        Assert.Equal(Now.AddMinutes(1).UtcTicks, young!.Cost.ReadyAt);
        Assert.Equal(0, bench.Find(preemptor, [Task(1, 0, 1, 1, [4, 0], 5)], (0, [0, 0]))!.Cost.ReadyAt);
        Assert.Null(bench.Find(preemptor, [Task(1, 0, 1, 1, [4, 0], 10, may: false)], (0, [0, 0])));
    }

    [Fact]
    public void Gives_a_queue_its_quota_back_from_a_borrower_whatever_its_priority()
    {
        var bench = new Bench(Queues);
        RunningTask[] running = [Task(1, 0, bench.Queue("b"), 90, [3, 0], 10), Task(2, 0, bench.Queue("b"), 90, [3, 0], 20)];

        var victims = bench.Find(new Preemptor(bench.Queue("a"), 0, [3, 0]), running, (0, [2, 8]));

        Assert.Equal(1, Assert.Single(victims!.Tasks).Task.Index);
        Assert.Null(bench.Find(new Preemptor(bench.Queue("c"), 99, [3, 0]), running, (0, [2, 8])));       // it has no quota of its own
    }

    [Fact]
    public void Takes_an_unprotected_victim_then_an_idle_one_then_the_lowest_priority()
    {
        var (bench, preemptor) = (new Bench(TimeSpan.FromMinutes(5), Trees.Queue("q")), new Preemptor(1, 9, [4, 0]));
        RunningTask[] running =
        [
            Task(1, 0, 1, 8, [4, 0], minutes: 50) with { IsIdle = true },
            Task(2, 0, 1, 1, [4, 0], minutes: 40),
            Task(3, 0, 1, 2, [4, 0], minutes: 10),
            Task(4, 0, 1, 0, [4, 0], minutes: 1),
        ];

        var first = Enumerable.Range(0, 4).Select(gone => bench.Find(preemptor, running[gone..], (0, [0, 0])));

        Assert.Equal([1, 2, 3, 4], first.Select(found => Assert.Single(found!.Tasks).Task.Index));
    }

    [Fact]
    public void Frees_a_node_of_more_tasks_than_it_could_try_in_all_sets()
    {
        var bench = new Bench(Trees.Queue("q"));
        RunningTask[] running = [.. Enumerable.Range(0, 600).Select(i => Task(i, i % 3, 1, 1, [1, 0], 10 + (i % 7)))];

        var found = bench.Find(new Preemptor(1, 5, [200, 0]), running, (0, [0, 0]), (1, [0, 0]), (2, [0, 0]));

        Assert.Equal(200, found!.Tasks.Count(task => task.Node == Assert.Single(found.Pieces).Node));
        Assert.Equal(200, found.Tasks.Count);
    }

    [Fact]
    public void Agrees_with_trying_every_set() => Gen
        .Select(Running.Array[0, 6], Gen.Int[2, 4], Gen.Int[0, 3], Gen.Long[1, 5].Array[2])
        .Sample(
            (tasks, queue, priority, asked) => AssertCheapest(
                [.. tasks.Select((task, i) => task with { Task = Some.Task(i) })], new(queue, priority, asked), Right),
            iter: 1000);

    [Fact]
    public void Never_lets_tasks_put_each_other_off_for_ever() => Gen.Select(Running.Array[2, 9], Gen.Int[0, 100]).Sample((tasks, seed) =>
        Assert.InRange(Evictions(tasks, seed, tree => new PreemptionRules(tree, TimeSpan.Zero)), 0, 60));

    [Fact]
    public void Catches_planted_rules_that_let_equals_put_each_other_off()
    {
        RunningTask[] three = [Task(1, 0, 2, 1, [3, 0], 10), Task(2, 0, 2, 1, [3, 0], 10), Task(3, 0, 2, 1, [3, 0], 10)];

        Assert.InRange(Evictions(three, 1, tree => new PreemptionRules(tree, TimeSpan.Zero)), 0, 0);
        Assert.True(Evictions(three, 1, tree => new EqualsToo(tree)) > 60);
    }

    /// <summary>Tasks, and gangs of two on two nodes or one, against a preemptor of one to three members.</summary>
    [Fact]
    public void Agrees_with_trying_every_set_of_tasks_and_gangs() => Gangs.Sample(gang => AssertCheapest(Units(gang.Tasks), gang.Wants, Right), iter: 2000);

    /// <summary>At most so many of a crowd on a node: the members are of it, and so is every second one that runs.</summary>
    [Fact]
    public void Agrees_with_trying_every_set_where_domains_count() => Gen.Select(Gangs, Gen.Int[1, 2]).Sample((gang, most) => AssertCheapest(Units(gang.Tasks), gang.Wants, Right, most), iter: 2000);

    [Theory]
    [InlineData("never takes back what a queue has lent")]
    [InlineData("takes from queues that borrow nothing")]
    [InlineData("puts off equals")]
    [InlineData("is content with half a gang")]
    [InlineData("ends one more than it must")]
    public void Catches_a_planted_preemption_that(string mistake) => Planted.IsCaught(() => Gangs.Sample(
        gang => AssertCheapest(Units(gang.Tasks), gang.Wants, (bench, preemptor, running, nodes) =>
        {
            PreemptionRules rules = mistake switch
            {
                "never takes back what a queue has lent" => new NeverReclaims(bench.Tree),
                "puts off equals" => new EqualsToo(bench.Tree),
                _ => bench.Rules,
            };
            var half = Math.Max(1, preemptor.Pieces / 2);
            var asks = mistake == "is content with half a gang" ? new Preemptor(preemptor.Queue, preemptor.Priority, [.. preemptor.Each.Select(e => e * half)], half) : preemptor;

            // A queue that seems to hold more than it does seems to borrow.
            int[] inflated = mistake == "takes from queues that borrow nothing"
                ? [.. bench.Tree.Queues.Except([asks.Queue])]
                : [];
            var quotas = inflated.Length == 0 ? bench.Quotas : new QuotaBook(bench.Tree, new ResourceKinds());
            foreach (var queue in inflated) quotas.Charge(queue, [2, 0]);
            foreach (var task in inflated.Length == 0 ? [] : running) quotas.Charge(task.Queue, task.Amounts);
            var found = Search(bench.Tree, quotas, rules, asks, running, nodes);
            if (mistake != "ends one more than it must" || found is null || running.Except(found.Tasks).FirstOrDefault() is not { } more) return found;
            return found with { Tasks = [.. found.Tasks, more] };
        }),
        iter: 20_000));

    [Fact]
    public void Puts_a_gang_off_as_a_whole_at_the_cost_of_all_its_members()
    {
        var bench = new Bench(Trees.Queue("q"));
        var gang = Gang(Task(1, 0, 1, 1, [4, 0], minutes: 10), Task(2, 1, 1, 1, [4, 0], minutes: 10));
        var victims = bench.Find(new Preemptor(1, 5, [4, 0]), [gang, Task(3, 0, 1, 1, [4, 0], minutes: 15)], (0, [0, 0]));
        Assert.Equal(3, Assert.Single(victims!.Tasks).Task.Index);      // 15 minutes of one are less than 10 of two

        victims = bench.Find(new Preemptor(1, 5, [8, 0], 2), [gang, Task(3, 0, 1, 1, [4, 0], minutes: 15)], (0, [0, 0]), (1, [0, 0]));
        Assert.Equal([0, 1], Assert.Single(victims!.Tasks).Members.Select(m => m.Node));
        Assert.Equal([0, 1], victims.Pieces.Select(p => p.Node));
        Assert.Null(bench.Find(new Preemptor(1, 5, [12, 0], 3), [gang], (0, [0, 0]), (1, [0, 0])));       // all members or nobody
    }

    [Fact]
    public void Never_lets_tasks_and_gangs_put_each_other_off_for_ever() => Gen.Select(Running.Array[2, 9], Gen.Int[0, 100]).Sample((tasks, seed) =>
        Assert.InRange(Evictions(Units(tasks), seed, tree => new PreemptionRules(tree, TimeSpan.Zero)), 0, 60));

    [Fact]
    public void Catches_planted_rules_that_let_equal_gangs_put_each_other_off()
    {
        RunningTask[] two = [.. new[] { 1, 3 }.Select(i => Gang(Task(i, 0, 2, 1, [3, 0], 10), Task(i + 1, 1, 2, 1, [3, 0], 10)))];
        for (var i = 0; i < two.Length; i++) two[i] = two[i] with { Queue = 2 };

        Assert.Equal(0, Evictions(two, 1, tree => new PreemptionRules(tree, TimeSpan.Zero)));
        Assert.True(Evictions(two, 1, tree => new EqualsToo(tree)) > 60);
    }

    private static Victims? Right(
        Bench bench, Preemptor preemptor, RunningTask[] running, (int Node, long[] Free)[] nodes) =>
        Search(bench.Tree, bench.Quotas, bench.Rules, preemptor, running, nodes);

    private static Victims? Search(
        QueueTree tree, QuotaBook quotas, PreemptionRules rules, Preemptor preemptor,
        IReadOnlyList<RunningTask> running, (int Node, long[] Free)[] nodes)
    {
        List<Site> sites = [.. nodes.Select(node => new Site(node.Node, [.. node.Free]))];
        return new VictimSearch(tree, quotas, rules, preemptor, running, sites, Totals, Now).Find();
    }

    /// <summary>Brute force: what a search finds on two nodes costs as much as the cheapest of all sets that the rules allow, and holds every member.</summary>
    private static void AssertCheapest(
        RunningTask[] running, Preemptor preemptor, Func<Bench, Preemptor, RunningTask[], (int Node, long[] Free)[], Victims?> find, int most = int.MaxValue)
    {
        var bench = new Bench(Queues);
        bench.Charge(running);
        (int Node, long[] Free)[] nodes = [(0, FreeOf(0)), (1, FreeOf(1))];
        var crowd = running.Where((_, i) => i % 2 == 0).SelectMany(r => r.Members.Count > 0 ? r.Members : [r]).ToArray();
        if (most < int.MaxValue)
        {
            int[] there = [.. nodes.Select(n => crowd.Count(c => c.Node == n.Node))];
            var limits = new DomainLimits([new DomainRule([0, 1], [.. there], there.Sum()) { Most = most, CountsPieces = true }]);
            foreach (var task in crowd) limits.Counts(task.Task, 1);
            preemptor = preemptor with { Limits = limits };
        }

        var isShort = bench.Quotas.Shortage(preemptor.Queue, preemptor.Amounts) >= 0;
        if (!isShort && Holds([])) return;       // nobody need go
        var enough = Enumerable.Range(1, (1 << running.Length) - 1)
            .Select(set => running.Where((_, i) => (set & (1 << i)) != 0).ToArray()).Where(IsEnough).ToList();

        var found = find(bench, preemptor, running, nodes);

        Assert.Equal(enough.Count == 0, found is null);
        foreach (var q in bench.Tree.Queues) Assert.Equal(running.Where(r => r.Queue == q).Sum(r => r.Amounts[0]), bench.Quotas.HeldBy(q, 0));
        if (found is null) return;
        Assert.True(IsEnough([.. found.Tasks]));
        Assert.DoesNotContain(
            found.Tasks, spared => found.Tasks.Count > 1 && IsEnough([.. found.Tasks.Except([spared])]));
        var (cheapest, cost) = (enough.Min(CostOf), CostOf([.. found.Tasks]));
        Assert.Equal((cheapest.IsOwn, cheapest.Priority), (cost.IsOwn, cost.Priority));

        // A gang may lose more work to be on one node, but no more capacity.
        var isCompact = preemptor.Pieces > 1 && found.Pieces.Length == 1 && enough.Exists(set =>
            CostOf(set).Lost <= cheapest.Lost + 1e-3 && SizeOf([.. found.Tasks]) <= SizeOf(set) + 1e-9);
        if (!isCompact) Assert.Equal(cheapest.Lost, cost.Lost, 1e-3);
        Assert.Equal(preemptor.Pieces, found.Pieces.Sum(p => p.Count));
        foreach (var piece in found.Pieces) Assert.InRange(piece.Count, 1, MayOn(piece.Node, [.. found.Tasks]));

        long[] FreeOf(int node) => [.. Enumerable.Range(0, 2).Select(k => Math.Max(0, 4 - running.Sum(r => On(r, node, k))))];
        int MayOn(int node, RunningTask[] gone) => Math.Clamp(
            most == int.MaxValue ? most : most - crowd.Count(c => c.Node == node && !gone.Any(g => g.Task == c.Task || g.Members.Any(m => m.Task == c.Task))),
            0,
            (int)Enumerable.Range(0, 2).Min(k => (nodes[node].Free[k] + gone.Sum(v => On(v, node, k))) / preemptor.Each[k]));
        bool Holds(RunningTask[] gone) => MayOn(0, gone) + MayOn(1, gone) >= preemptor.Pieces;
        double SizeOf(RunningTask[] gone) => gone.Sum(one => VictimCandidates.Measure(one, Totals, Now).Size);

        // Borrowers go before the queue's own tasks, then low priority before high, then the least work lost.
        (bool IsOwn, int Priority, double Lost) CostOf(RunningTask[] gone) =>
            gone.Max(one => (IsOwn: one.Queue == preemptor.Queue, one.Priority)) is var (isOwn, priority)
                ? (isOwn, priority, gone.Sum(one => VictimCandidates.Measure(one, Totals, Now).WorkLost))
                : default;

        // Only cpus have a quota here, and all queues are siblings.
        bool IsEnough(RunningTask[] gone)
        {
            long Held(int queue) => running.Except(gone).Where(one => one.Queue == queue).Sum(one => one.Amounts[0]);
            if (!Holds(gone) || bench.Tree.Queues.Sum(Held) + preemptor.Amounts[0] > 8) return false;
            return gone.GroupBy(one => one.Queue).All(of => of.Key == preemptor.Queue
                ? of.All(one => one.Priority < preemptor.Priority)
                : LacksCpus()
                    && Held(preemptor.Queue) + preemptor.Amounts[0] <= bench.Quotas.NominalOf(preemptor.Queue, 0)
                    && Held(of.Key) + of.Max(one => one.Amounts[0]) > bench.Quotas.NominalOf(of.Key, 0));
        }

        bool LacksCpus()
        {
            long Fitting(int node, int kind) =>
                Math.Min(preemptor.Pieces, nodes[node].Free[kind] / preemptor.Each[kind]);
            if (isShort || Fitting(0, 0) + Fitting(1, 0) < preemptor.Pieces) return true;
            if (Fitting(0, 1) + Fitting(1, 1) < preemptor.Pieces) return false;
            return Math.Min(Fitting(0, 0), Fitting(0, 1)) + Math.Min(Fitting(1, 0), Fitting(1, 1)) >= preemptor.Pieces
                || Math.Min(Fitting(0, 0), Fitting(1, 0)) < preemptor.Pieces;
        }
    }

    /// <summary>Each third task takes a second member with it: gangs of two, with the same queue and priority.</summary>
    private static RunningTask[] Units(RunningTask[] tasks) =>
    [
        .. tasks.Select((t, i) =>
        {
            var task = Task(10 * (i + 1), t.Node, t.Queue, t.Priority, t.Amounts, (int)(Now - t.StartedAt).TotalMinutes, t.CheckpointEvery);
            return i % 3 == 2 ? Gang(task, task with { Task = Some.Task((10 * (i + 1)) + 1), Node = i % 2 }) : task;
        }),
    ];

    private static RunningTask Gang(params RunningTask[] members) =>
        members[0] with { Members = members, Amounts = [.. members[0].Amounts.Select((_, k) => members.Sum(m => m.Amounts[k]))] };

    private static long On(RunningTask unit, int node, int kind) =>
        unit.Members.Count > 0 ? unit.Members.Where(m => m.Node == node).Sum(m => m.Amounts[kind]) : unit.Node == node ? unit.Amounts[kind] : 0;

    /// <summary>Two nodes of 4 and tasks that never end: each waits, starts, or puts others off. How often somebody was put off, 200 at most.</summary>
    private static int Evictions(RunningTask[] tasks, int seed, Func<QueueTree, PreemptionRules> rules)
    {
        var bench = new Bench(Queues);
        var waiting = tasks.Select((t, i) => (Index: i, Work: t)).OrderBy(t => (t.Index * 7919) ^ seed).Select(t => t.Work with { Task = Some.Task(10 * t.Index) }).ToList();
        var (running, evictions) = (new List<RunningTask>(), 0);
        for (var progress = true; progress && evictions < 200;)
        {
            progress = false;
            foreach (var task in waiting.ToList())
            {
                var members = Math.Max(1, task.Members.Count);
                var preemptor = new Preemptor(task.Queue, task.Priority, task.Amounts, members);
                (int Node, long[] Free)[] nodes = [(0, FreeOn(0)), (1, FreeOn(1))];
                var places = bench.Quotas.Shortage(task.Queue, task.Amounts) >= 0 ? [] : Places(nodes, preemptor.Each, members);
                if (places.Count == 0)
                {
                    if (Search(bench.Tree, bench.Quotas, rules(bench.Tree), preemptor, running, nodes) is not { } found)
                    {
                        continue;
                    }

                    foreach (var victim in found.Tasks)
                    {
                        running.Remove(victim);
                        bench.Quotas.Release(victim.Queue, victim.Amounts);
                        waiting.Add(victim);
                        evictions++;
                    }

                    places = [.. found.Pieces.SelectMany(p => Enumerable.Repeat(p.Node, p.Count))];
                }

                waiting.Remove(task);
                running.Add(task.Members.Count == 0 ? task with { Node = places[0] } : task with { Node = places[0], Members = [.. task.Members.Select((m, i) => m with { Node = places[i] })] });
                bench.Quotas.Charge(task.Queue, task.Amounts);
                foreach (var node in new[] { 0, 1 }) Assert.All(FreeOn(node), free => Assert.InRange(free, 0, 4));
                progress = true;
            }
        }

        return evictions;

        long[] FreeOn(int node) => [.. Enumerable.Range(0, 2).Select(k => 4 - running.Sum(r => On(r, node, k)))];
    }

    /// <summary>A node for each member; none when they do not all fit.</summary>
    private static List<int> Places((int Node, long[] Free)[] nodes, long[] each, int members)
    {
        var places = nodes.SelectMany(n => Enumerable.Repeat(n.Node, (int)Enumerable.Range(0, each.Length).Min(k => each[k] == 0 ? members : n.Free[k] / each[k]))).Take(members).ToList();
        return places.Count == members ? places : [];
    }

    private static RunningTask Task(
        int index, int node, int queue, int priority, long[] amounts, int minutes, TimeSpan? checkpoint = null,
            bool may = true) => new()
        {
            Task = Some.Task(index),
            Node = node,
            Queue = queue,
            Priority = priority,
            StartedAt = Now.AddMinutes(-minutes),
            CheckpointEvery = checkpoint,
            IsPreemptible = may,
            Amounts = amounts,
        };

    private sealed class EqualsToo(QueueTree tree) : PreemptionRules(tree, TimeSpan.Zero)
    {
        public override bool MayPreempt(Preemptor preemptor, RunningTask victim) =>
            victim.Queue == preemptor.Queue && victim.Priority <= preemptor.Priority;
    }

    private sealed class NeverReclaims(QueueTree tree) : PreemptionRules(tree, TimeSpan.Zero)
    {
        public override bool MayPreempt(Preemptor preemptor, RunningTask victim) =>
            victim.Queue == preemptor.Queue && base.MayPreempt(preemptor, victim);
    }

    private sealed class Bench
    {
        public Bench(params QueueSettings[] queues)
            : this(TimeSpan.Zero, queues)
        {
        }

        public Bench(TimeSpan minimumRun, params QueueSettings[] queues)
        {
            Tree = Trees.Tree(queues);
            Quotas = new QuotaBook(Tree, new ResourceKinds());
            Rules = new PreemptionRules(Tree, minimumRun);
        }

        public QueueTree Tree { get; }

        public QuotaBook Quotas { get; }

        public PreemptionRules Rules { get; }

        public int Queue(string name) => Tree.Find(name);

        public void Charge(RunningTask[] running)
        {
            foreach (var task in running) Quotas.Charge(task.Queue, task.Amounts);
        }

        public Victims? Find(Preemptor preemptor, RunningTask[] running, params (int Node, long[] Free)[] nodes)
        {
            Charge(running);
            var found = Search(Tree, Quotas, Rules, preemptor, running, nodes);
            foreach (var task in running) Quotas.Release(task.Queue, task.Amounts);
            return found;
        }
    }
}
