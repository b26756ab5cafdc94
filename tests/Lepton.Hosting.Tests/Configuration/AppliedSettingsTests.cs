using Lepton.Model;

namespace Lepton.Hosting.Tests.Configuration;

/// <summary>Settings that change while a region runs: what differs, and what counts at the next start.</summary>
public sealed class AppliedSettingsTests
{
    private const string File = """
        region: us-east
        dataFolder: data/us-east
        siloPort: 11111
        fleet: [{region: us-east, gateway: "127.0.0.1:30001", http: "http://127.0.0.1:8080/"}]
        queues: [{name: nlp, quotas: [{kind: gpu, nominal: 4}]}, {name: old}]
        """;

    private static readonly DateTimeOffset s_at = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Names_each_setting_that_differs_by_the_name_of_its_entry()
    {
        var text = File.Replace("nominal: 4", "nominal: 8", StringComparison.Ordinal)
            .Replace("{name: old}", "{name: new, weight: 3}", StringComparison.Ordinal);
        var next = Change(text + "\nplanning: {minimumRun: 2m}\nlimits: {inbox: 500}");

        Assert.Equal(
            [
                ("limits.inbox", "10000", "500", false),
                ("planning.minimumRun", "1m", "2m", true),
                ("queues[nlp].quotas[gpu].nominal", "4", "8", true),
                ("queues[old]", "{name: old, weight: 1, reclaim: any, preempt: lowerPriority}", null, true),
                ("queues[new]", null, "{name: new, weight: 3, reclaim: any, preempt: lowerPriority}", true),
            ],
            SettingDifference.Between(Read(File), next).Select(d => (d.Path, d.From, d.To, d.IsLive)));
    }

    [Fact]
    public void A_file_without_the_fleet_changes_what_it_names_only()
    {
        var next = Change("region: us-east\nplanning: {standbyNodes: 2}");

        Assert.Equal(["planning.standbyNodes"], SettingDifference.Between(Read(File), next).Select(d => d.Path));
    }

    [Theory]
    [InlineData("region: us-east\nlimits: {inbox: 500}", "limits cannot change while the region runs.")]
    [InlineData("region: us-east\nprises: []", "prises: there is no such field. Did you mean 'prices'?")]
    [InlineData("region: us-east\nqueues: [{name: a, parent: b}]", "queues[0].parent")]
    [InlineData("planning: {standbyNodes: 2}", "region is missing")]
    public void Refuses_what_a_region_could_not_take(string text, string words)
    {
        var refused = Assert.Throws<InvalidDataException>(() => Change(text));

        Assert.Contains(words, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_relative_to_a_file_elsewhere_is_the_same_folder()
    {
        var running = Read(File) with { DataFolder = "/srv/lepton/data/us-east" };

        IEnumerable<string> Differences(string text) =>
            SettingDifference.Between(running, RegionConfigurationFile.ParseChange(text, "file", running))
                .Select(d => d.Path);
        Assert.Empty(Differences(File));
        Assert.Equal(["dataFolder"], Differences(File.Replace("data/us-east", "data/other", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(".", "/srv/lepton", true)]
    [InlineData("../data/", "/srv/data", true)]
    [InlineData("/srv/data/", "/srv/data", true)]
    [InlineData("/srv/data", "/mnt/srv/data", false)]
    [InlineData("data", "/srv/lepton", false)]
    public void The_region_file_itself_changes_no_folder(string said, string folder, bool isSame)
    {
        var running = Read(File) with { DataFolder = folder };
        var text = File.Replace("data/us-east", said, StringComparison.Ordinal);

        var next = RegionConfigurationFile.ParseChange(text, "file", running);

        Assert.Equal(isSame ? [] : ["dataFolder"], SettingDifference.Between(running, next).Select(d => d.Path));
    }

    [Fact]
    public void What_was_applied_counts_after_a_restart()
    {
        var (_, first, none) = AppliedSettings.AtStart(Read(File), null);
        var applied = first.With(Change("region: us-east\nplanning: {standbyNodes: 2}"), s_at, "ada");

        var (now, row, notes) = AppliedSettings.AtStart(Read(File), applied);

        Assert.Empty(none);
        Assert.Equal(2, now.Planning.StandbyNodes);
        Assert.Equal(applied.Sections, row.Sections);
        Assert.Contains("planning", Assert.Single(notes), StringComparison.Ordinal);
        Assert.Contains("what ada applied at 2026-03-01 12:00 UTC counts", notes[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_start_names_the_variable_that_an_applied_webhook_lacks()
    {
        var hook = new WebhookEntry { Name = "chat", Url = "env:LEPTON_UNSET_URL", Secret = "sixteen characters" };
        var first = AppliedSettings.AtStart(Read(File), null).Row;
        var applied = first.With(Read(File) with { Webhooks = [hook] }, s_at, "ada");

        var note = Assert.Single(AppliedSettings.AtStart(Read(File), applied).Notes);

        Assert.Contains("LEPTON_UNSET_URL", note, StringComparison.Ordinal);
    }

    [Fact]
    public void A_section_that_was_edited_in_the_file_since_the_last_start_wins_and_the_others_stay()
    {
        var applied = AppliedSettings.AtStart(Read(File), null).Row
            .With(Change("region: us-east\nplanning: {standbyNodes: 2}\nqueues: [{name: a, weight: 5}]"), s_at, "ada");
        var edited = Read(File + "\nplanning: {standbyNodes: 7}");

        var (now, row, notes) = AppliedSettings.AtStart(edited, applied);

        Assert.Equal((7, 5), (now.Planning.StandbyNodes, now.Queues![0].Weight));
        const string edit = "planning: the region file was edited since the last start";
        Assert.Contains(notes, note => note.StartsWith(edit, StringComparison.Ordinal));
        var (later, _, again) = AppliedSettings.AtStart(edited, row);
        Assert.Equal((7, 5), (later.Planning.StandbyNodes, later.Queues![0].Weight));
        Assert.DoesNotContain(again, note => note.StartsWith("planning", StringComparison.Ordinal));
    }

    [Fact]
    public void A_file_that_was_applied_and_then_started_with_is_nothing_to_speak_of()
    {
        var text = File + "\nprices: [{item: cpu, usdPerHour: 0.07}]";
        var applied = AppliedSettings.AtStart(Read(File), null).Row.With(Change(text), s_at, "ada");

        var (now, _, notes) = AppliedSettings.AtStart(Read(text), applied);

        Assert.Equal(0.07m, now.Prices![0].UsdPerHour);
        Assert.Empty(notes);
    }

    private static RegionConfiguration Read(string text) => RegionConfigurationFile.Parse(text, "file");

    private static RegionConfiguration Change(string text) =>
        RegionConfigurationFile.ParseChange(text, "file", Read(File));
}
