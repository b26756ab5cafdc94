using System.Text.RegularExpressions;

namespace Lepton.House.Tests;

/// <summary>
/// How the parts of a region stand to each other: each uses those below it, and only one of them gives orders.
/// </summary>
public sealed partial class RegionPartsTests
{
    /// <summary>From the ground up. The table is the rule; the sources are held against it.</summary>
    private static readonly Dictionary<string, string[]> MayUse = new()
    {
        ["State"] = [],
        ["Gates"] = ["State"],
        ["Orders"] = ["State", "Gates"],
        ["Searches"] = ["State", "Gates"],
        ["Committing"] = ["State", "Orders", "Searches"],
        ["Contact"] = ["State", "Gates", "Orders", "Searches"],
        ["Planning"] = ["State", "Gates", "Orders", "Searches", "Committing", "Pools"],
        ["Moving"] = ["State", "Gates", "Searches", "Committing"],
        ["Pools"] = ["State", "Gates", "Searches", "Committing"],
        ["Spot"] = ["State", "Gates", "Committing", "Moving"],
        ["Intake"] = ["State", "Orders", "Searches", "Committing", "Planning"],
        ["Answers"] = ["State", "Gates", "Searches", "Contact", "Planning"],
        ["Balancing"] = ["State", "Searches", "Moving", "Answers"],
        ["Inspecting"] = ["State", "Planning", "Answers", "Balancing"],
    };

    private static readonly string Folder =
        Path.Combine(House.Root, "src", "Lepton.Scheduling", "StateMachines", "Regions");

    public static TheoryData<string> Parts() => [.. MayUse.Keys];

    [Fact]
    public void Every_part_stands_in_the_table() =>
        Assert.Equal(MayUse.Keys.Order(), Directory.EnumerateDirectories(Folder).Select(Path.GetFileName).Order());

    [Theory]
    [MemberData(nameof(Parts))]
    public void Uses_only_parts_below_it(string part)
    {
        var files = Directory.GetFiles(Path.Combine(Folder, part), "*.cs", SearchOption.AllDirectories);
        Assert.NotEmpty(files);
        Assert.Empty(files.SelectMany(f => Upward(part, File.ReadAllText(f)).Select(u => $"{Path.GetFileName(f)}: {u}")));
    }

    [Fact]
    public void Finds_a_planted_way_up() => Assert.Equal(
        ["Planning"],
        Upward("State", "using Lepton.Scheduling.StateMachines.Regions.Planning;\nnamespace Lepton.Scheduling;"));

    /// <summary>Work starts, stops and goes back by the dispatcher, which checks it against the state.</summary>
    [Fact]
    public void Only_the_dispatcher_gives_orders()
    {
        var who = Sources().Where(f => Order().IsMatch(File.ReadAllText(f))).Select(f => Path.GetRelativePath(Folder, f));
        Assert.Equal(["Orders/Dispatcher.cs", "Orders/GangGate.cs"], who.Order(StringComparer.Ordinal));
    }

    /// <summary>A class in one file: what it may touch can be seen at its top.</summary>
    [Fact]
    public void No_class_is_in_parts() =>
        Assert.DoesNotContain(Sources(), f => File.ReadAllText(f).Contains("partial class", StringComparison.Ordinal));

    [Fact]
    public void The_machine_itself_only_hands_on() =>
        Assert.InRange(File.ReadAllLines(Path.Combine(Folder, "RegionMachine.cs")).Length, 1, 400);

    private static string[] Sources() => Directory.GetFiles(Folder, "*.cs", SearchOption.AllDirectories);

    private static IEnumerable<string> Upward(string part, string text) => Part().Matches(text)
        .Select(m => m.Groups[1].Value)
        .Where(used => used != part && !MayUse[part].Contains(used))
        .Distinct();

    [GeneratedRegex(@"StateMachines\.Regions\.([A-Z]\w*);")]
    private static partial Regex Part();

    [GeneratedRegex(@"new (Dispatch|StopMember|SendBack)\(")]
    private static partial Regex Order();
}
