using System.Globalization;
using Lepton.Model;

namespace Lepton.Specs.Tests.Splitting;

public sealed class SweepTests
{
    private const string Draws =
        "parameters: {model.lr: {loguniform: [1e-5, 0.1]}, drop: {uniform: [0, 0.5]}, n: {randint: [1, 3]}, w: [a, b]}";

    [Fact]
    public void Draws_stay_within_their_bounds_and_spread_as_their_kind_says()
    {
        var rows = Group($"random: {{samples: 2000, {Draws}}}").GridRows;
        var rates = rows.Select(row => double.Parse(row["model.lr"], CultureInfo.InvariantCulture)).ToList();

        Assert.All(rates, rate => Assert.InRange(rate, 1e-5, 0.1));
        Assert.InRange(rates.Count(rate => rate < 1e-3), 900, 1100);
        Assert.InRange(rows.Average(row => double.Parse(row["drop"], CultureInfo.InvariantCulture)), 0.24, 0.26);
        Assert.Equal(["1", "2", "3"], rows.Select(row => row["n"]).Distinct().Order());
        Assert.Equal(6, rows.DistinctBy(row => (row["n"], row["w"])).Count());
    }

    [Fact]
    public void The_seed_decides_the_draws_and_more_samples_keep_the_first()
    {
        static string[] Rates(int samples, int seed) =>
            [.. Group($"random: {{samples: {samples}, seed: {seed}, {Draws}}}").GridRows.Select(r => r["model.lr"])];

        Assert.Equal(Rates(5, 1), Rates(9, 1)[..5]);
        Assert.Empty(Rates(5, 1).Intersect(Rates(5, 2)));
    }

    [Fact]
    public void Sets_are_multiplied_with_the_grid()
    {
        var rows = Group("parameters: [{a: 1, b: x}, {b: y, a: 2}], grid: {seed: [7, 8]}").GridRows;

        Assert.Equal(["1x7", "1x8", "2y7", "2y8"], rows.Select(row => string.Concat(row.Values)));
    }

    [Fact]
    public void The_stored_text_reads_back_as_the_same_job()
    {
        var spec = Read(
            $"random: {{samples: 4, {Draws}}}, earlyStopping: {{metric: acc, goal: maximize}}, minSucceeded: 2, "
            + "setup: {script: pip install x, python: 3.10}",
            "after: us-east.01ABC\nnotify: chat\nparallelism: 2").Spec!;
        var again = SpecReader.Read(spec.Source, SpecFormat.Yaml, SpecContext.None).Spec!;

        Assert.Equal(spec.Source, again.Source);
        Assert.Equal(spec.Groups[0].GridRows.SelectMany(r => r), again.Groups[0].GridRows.SelectMany(r => r));
        Assert.Equal(new EarlyStopping("acc", true, 1, 3, null), again.Groups[0].Template.EarlyStopping);
        Assert.Equal("3.10", again.Groups[0].Template.Setup!.Python);
        Assert.Equal((2, "chat", "01ABC"), (again.Parallelism, again.Notify.Single(), again.After!.Jobs[0].Key));
    }

    [Theory]
    [InlineData("parameters: [{a: 1}, {b: 1}]", "differs from the first set by the name a")]
    [InlineData("parameters: [{a: 1}], grid: {a: [1]}", "the parameter a is given twice")]
    [InlineData("grid: {a.b: [1], a_b: [1]}", "would both be LEPTON_GRID_A_B")]
    [InlineData("grid: {t: [10], T: [1000]}", "would both be LEPTON_GRID_T")]
    [InlineData("random: {samples: 2, parameters: {a: {loguniform: [0, 1]}}}", "bounds above 0")]
    [InlineData("random: {samples: 2, parameters: {a: {uniform: [2, 1]}}}", "the lower bound first")]
    [InlineData("random: {samples: 2, parameters: {a: {}}}", "exactly one of")]
    [InlineData("random: {samples: 10000, parameters: {a: [1]}}, grid: {b: [1, 2]}", "the limit is 10,000")]
    [InlineData("earlyStopping: {metric: loss, goal: minimize}", "there is only one")]
    [InlineData("gang: 2, earlyStopping: {metric: loss, goal: minimize}", "not supported with a gang")]
    [InlineData("gang: 2, retry: {memoryFactor: 2}", "its members are equal")]
    [InlineData("grid: {a: [1, 2]}, minSucceeded: 3", "more than the 2 tasks")]
    [InlineData("setup: requirements.txt", "which has none")]
    [InlineData("setup: {file: uv.lock, extras: ['a b']}", "is not the name of an extra")]
    [InlineData("setup: pyproject.toml", "is no file that an environment is built from")]
    [InlineData("setup: ../requirements.txt", "not a path within")]
    public void What_cannot_work_is_refused_by_name(string fields, string says) =>
        Assert.Contains(Read(fields).Errors, error => error.Message.Contains(says, StringComparison.Ordinal));

    [Theory]
    [InlineData("", "run: [x, '${grid.t}', '${grid.T}'],")]
    [InlineData("run: {env: {STEPS: '${grid.T}'}}", "run: [x, '${grid.t}'],")]
    public void Names_that_share_a_variable_are_taken_if_placeholders_tell_them_apart(string top, string run) =>
        Assert.Empty(SpecReader.Read(
            $"apiVersion: lepton.dev/v1\nkind: Job\nname: j\n{top}\n"
            + $"tasks: [{{name: t, {run} grid: {{t: [1], T: [2]}}}}]",
            SpecFormat.Yaml,
            SpecContext.None).Errors);

    private static TaskGroup Group(string fields) => Read(fields).Spec!.Groups[0];

    private static SpecResult Read(string fields, string top = "") => SpecReader.Read(
        $"apiVersion: lepton.dev/v1\nkind: Job\nname: j\n{top}\ntasks: [{{name: t, run: [x], {fields}}}]",
        SpecFormat.Yaml,
        SpecContext.None);
}
