namespace Lepton.Specs.Tests;

public sealed class SettingsFileTests
{
    [Fact]
    public void Reads_values_and_refuses_what_nobody_asked_for_with_its_place()
    {
        var file = SettingsFile.Parse("name: a\nwhole: 7\ntime: 1h30m\nsize: 2GiB\nnmae: b\nmaps:\n  - {x: 1}\n  - {y: 2}\n", "f.yaml");
        var root = file.Root!;
        Assert.Equal(("a", 7, TimeSpan.FromMinutes(90), 2L << 30), (root.Text("name"), root.Whole("whole"), root.Time("time"), root.Size("size")));
        var maps = root.Maps("maps")!;
        Assert.Equal(1, maps[0].Whole("x"));
        Assert.Null(maps[1].Whole("x"));
        foreach (var map in maps.Append(root)) map.Done();
        Assert.Equal(
            [
                "f.yaml:5:1: nmae: there is no such field. Did you mean 'name'?",
                "f.yaml:8:6: maps[1].y: there is no such field. Did you mean 'x'?"],
            file.Errors);
    }

    [Fact]
    public void Numbers_may_stand_in_quotes_and_other_texts_are_none()
    {
        var file = SettingsFile.Parse("whole: \"7\"\nprice: \"0.05\"\ncomma: \"0,05\"\n", "f.yaml");
        Assert.Equal((7, 0.05m), (file.Root!.Whole("whole"), file.Root.Number("price")));
        Assert.Null(file.Root.Number("comma"));
        Assert.Equal(["f.yaml:3:8: comma: \"0,05\" is not a number."], file.Errors);
    }

    [Fact]
    public void Json_may_have_comments_and_trailing_commas() =>
        Assert.Equal(1, SettingsFile.Parse("{ // why\n  \"a\": 1,\n}", "f.json").Root!.Whole("a"));

    [Fact]
    public void The_mark_of_an_encoding_is_no_part_of_the_first_name()
    {
        Assert.Equal(1, SettingsFile.Parse("\ufeffa: 1", "f.yaml").Root!.Whole("a"));
        var file = Path.GetTempFileName();
        foreach (var encoding in new System.Text.Encoding[] { System.Text.Encoding.UTF8, System.Text.Encoding.Unicode, System.Text.Encoding.BigEndianUnicode })
        {
            File.WriteAllText(file, "a: \"\u00e4\"\r\n", encoding);
            Assert.Equal("\u00e4", SettingsFile.Read(file).Root!.Text("a"));
        }

        File.Delete(file);
    }

    [Fact]
    public void Places_a_later_finding_at_its_field_or_at_the_nearest_one_around_it()
    {
        var file = SettingsFile.Parse("a:\n  b: 1\n", "f.yaml");
        file.Add("a.b", "a.b is wrong.");
        file.Add("a.c[0].d", "a.c[0].d is wrong too.", "Did you mean 'not'?");
        Assert.Equal(
            ["f.yaml:2:3: a.c[0].d is wrong too. Did you mean 'not'?", "f.yaml:2:6: a.b is wrong."], file.Errors);
        Assert.True(file.IsWrong("a.b"));
        Assert.True(file.IsWrong("a"));
        Assert.False(file.IsWrong("b"));
    }

    [Theory]
    [InlineData(
        "# a: 1\n\n  # b: 2\n", "f: The file has comments only. Remove the # before the settings that you want.")]
    [InlineData("---\n", "f:2:2: nothing is not a map of fields. Write `name: value`.")]
    [InlineData("- a: 1\n", "f:1:1: a list is not a map of fields. Write `name: value`.")]
    public void A_text_without_settings_has_one_error_and_nothing_to_read(string text, string error)
    {
        var file = SettingsFile.Parse(text, "f");
        Assert.Equal([error], file.Errors);
        Assert.Null(file.Root);
    }

    [Fact]
    public void Is_safe_on_text_that_is_neither()
    {
        foreach (var text in new[] { "", " ", "\0", "{", "[", "- a", "a: *b", "a: !!x 1", "a: 1\na: 2", new string('[', 10_000) })
        {
            Assert.NotEmpty(SettingsFile.Parse(text, "f").Errors);
        }
    }
}
