using System.Text.RegularExpressions;

namespace Lepton.House.Tests;

/// <summary>Which folder of <c>Lepton.Scheduling</c> may use which: a floor stands on those below it, never on one above.</summary>
public sealed partial class SchedulingFloorsTests
{
    /// <summary>From the ground up. The table is the rule; the sources are held against it.</summary>
    private static readonly Dictionary<string, string[]> MayUse = new()
    {
        ["Shell"] = [],
        ["Devices"] = [],
        ["Estimation"] = [],
        ["Placement"] = ["Devices", "Estimation"],
        ["Queueing"] = ["Estimation", "Placement"],
        ["Explaining"] = ["Devices", "Placement", "Queueing"],
        ["Coordinating"] = [],
        ["Balancing"] = ["Placement"],
        ["Sweeps"] = [],
        ["Maps"] = [],
        ["Services"] = [],
        ["Usage"] = ["Shell"],
        ["StateMachines"] =
        [
            "Shell", "Devices", "Estimation", "Placement", "Queueing", "Explaining", "Coordinating", "Balancing",
            "Sweeps", "Maps", "Services", "Usage",
        ],
    };

    private static readonly string Folder = Path.Combine(House.Root, "src", "Lepton.Scheduling");

    public static TheoryData<string> Floors() => [.. MayUse.Keys];

    [Fact]
    public void Every_folder_stands_in_the_table() => Assert.Equal(
        MayUse.Keys.Order(),
        Directory.EnumerateDirectories(Folder).Select(Path.GetFileName).Where(name => name is not ("bin" or "obj")).Order());

    [Theory]
    [MemberData(nameof(Floors))]
    public void Uses_only_floors_below_it(string floor)
    {
        var files = Directory.GetFiles(Path.Combine(Folder, floor), "*.cs", SearchOption.AllDirectories);
        Assert.NotEmpty(files);
        Assert.Empty(files.SelectMany(file => Upward(floor, File.ReadAllText(file)).Select(used => $"{Path.GetFileName(file)} uses {used}")));
    }

    /// <summary>Both ways in which a file can name something of another folder are found.</summary>
    [Theory]
    [InlineData("using Lepton.Scheduling.Explaining;")]
    [InlineData("using static Lepton.Scheduling.Explaining.OwnRegion;")]
    [InlineData("using Verdict = Lepton.Scheduling.Explaining.Verdict;")]
    [InlineData("    return Explaining.OwnRegion.Names(regions);")]
    [InlineData("    return nameof(Explaining.OwnRegion);")]
    public void Finds_a_planted_way_up(string line) => Assert.Equal(["Explaining"], Upward("Placement", $"using Lepton.Scheduling.Devices;\n{line}\n"));

    /// <summary>A property may be called as a folder is; only names of types in that folder count.</summary>
    [Fact]
    public void Takes_a_property_for_no_folder() => Assert.Empty(Upward("Queueing", "        Devices.Take(devices);\n"));

    private static IEnumerable<string> Upward(string floor, string text)
    {
        var named = Qualified().Matches(text).Where(m => m.Groups["full"].Success || HasType(m.Groups["floor"].Value, m.Groups["type"].Value));
        return named.Select(m => m.Groups["floor"].Value).Where(used => used != floor && MayUse.ContainsKey(used) && !MayUse[floor].Contains(used)).Distinct();
    }

    /// <summary>A file or a folder of that name stands there: types have files of their own.</summary>
    private static bool HasType(string floor, string name) =>
        MayUse.ContainsKey(floor) && Directory.EnumerateFileSystemEntries(Path.Combine(Folder, floor), "*", SearchOption.AllDirectories).Any(e => Path.GetFileNameWithoutExtension(e) == name);

    [GeneratedRegex(@"(?<full>Lepton\.Scheduling\.)(?<floor>[A-Z]\w*)|(?<![\w.])(?<floor>[A-Z]\w*)\.(?<type>[A-Z]\w*)")]
    private static partial Regex Qualified();
}
