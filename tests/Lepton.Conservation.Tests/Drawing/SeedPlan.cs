using System.Text.Json.Nodes;

namespace Lepton.Conservation.Tests.Drawing;

internal enum Kind { Task, Array, Pipeline, Gang, Workspace }

internal enum Ending { Succeeds, Fails, FailsOnce, Cancelled, Killed }

/// <summary>When a seed's programs end, seen from the fault of its round.</summary>
internal enum Timing { Before, JustBefore, During, After }

internal enum Place { Anywhere, East, West, Pool }

internal enum Saves { None, Dir, DirEverySecond, OwnFolder }

internal enum Deletes { None, WorkingFiles, Job }

/// <param name="Outputs">What its spec declares; null: nothing.</param>
internal sealed record Step(string Name, int Tasks, string? Outputs, Saves Saves)
{
    public const string CheckpointFolder = "saves";
}

/// <summary>The job of one seed, and what its user does with it.</summary>
internal sealed record SeedPlan(int Seed, Kind Kind, Ending Ending, Timing Timing, Place Place, Deletes Deletes)
{
    public required IReadOnlyList<Step> Steps { get; init; }

    /// <summary>Its user also downloads it while a fault lasts.</summary>
    public required bool IsDownloadedEarly { get; init; }

    public string Name => $"seed-{Seed}";

    public bool IsStoppedByUser => Ending is Ending.Cancelled or Ending.Killed;

    public static SeedPlan Of(int seed)
    {
        var dice = new Dice($"seed {seed}");
        var kind = dice.Percent(2)
            ? Kind.Workspace
            : dice.OneOf(Kind.Task, Kind.Task, Kind.Task, Kind.Task, Kind.Array, Kind.Pipeline, Kind.Gang);
        var ending = kind == Kind.Workspace ? Ending.Cancelled
            : dice.Percent(55) ? Ending.Succeeds
            : dice.OneOf(Ending.Fails, Ending.FailsOnce, Ending.FailsOnce, Ending.Cancelled, Ending.Killed);
        var deletion = dice.Percent(10) && kind != Kind.Workspace
            ? dice.OneOf(Deletes.WorkingFiles, Deletes.Job)
            : Deletes.None;
        var (timing, place) = (dice.OneOf(Enum.GetValues<Timing>()), dice.OneOf(Enum.GetValues<Place>()));
        return new(seed, kind, ending, timing, place, deletion)
        {
            IsDownloadedEarly = dice.Percent(50) && kind != Kind.Workspace,
            Steps = kind switch
            {
                Kind.Workspace => [new("train", 1, null, Saves.None)],
                Kind.Task => [Draw("train", 1)],
                Kind.Pipeline => [Draw("train", dice.Between(1, 2)), Draw("judge", 1)],
                _ => [Draw("train", dice.Between(2, 3))],
            },
        };

        Step Draw(string name, int tasks) => new(
            name,
            tasks,
            dice.Percent(40) ? dice.OneOf(DrawnFiles.Declared, $"{DrawnFiles.Declared}/*.pt") : null,
            dice.Percent(30) ? dice.OneOf(Saves.Dir, Saves.DirEverySecond, Saves.OwnFolder) : Saves.None);
    }

    /// <param name="command">The command of a step.</param>
    /// <param name="site">The label of the nodes that may run it; null: all may.</param>
    public string Spec(Func<Step, string[]> command, string? site)
    {
        JsonArray retried = ["nodeLost", "leaseExpired"];
        if (Ending == Ending.FailsOnce) retried.Add("exitNonZero");
        var spec = new JsonObject
        {
            ["apiVersion"] = "lepton.dev/v1",
            ["kind"] = "Job",
            ["name"] = Name,
            ["resources"] = new JsonObject { ["cpus"] = 0.01, ["memory"] = "16MiB" },
            ["retry"] = new JsonObject { ["max"] = 5, ["on"] = retried },
            ["tasks"] = new JsonArray([.. Steps.Select(step => SpecOf(step, command(step)))]),
        };
        if (site is not null) spec["placement"] = JsonNode.Parse($$$"""{"nodeSelector": {"site": "{{{site}}}"}}""");
        return spec.ToJsonString();
    }

    public override string ToString() =>
        $"seed {Seed} ({Kind}, {Ending} {Timing}, {Place}, deletes {Deletes}, {string.Join(", ", Steps)})";

    private JsonObject SpecOf(Step step, string[] command)
    {
        var spec = new JsonObject
        {
            ["name"] = step.Name,
            ["run"] = new JsonObject { ["command"] = new JsonArray([.. command.Select(word => (JsonNode)word)]) },
        };
        if (Kind == Kind.Gang) spec["gang"] = step.Tasks;
        else if (step.Tasks > 1) spec["split"] = new JsonObject { ["by"] = "count", ["count"] = step.Tasks };
        if (step != Steps[0]) spec["dependsOn"] = Steps[0].Name;
        if (step.Outputs is not null) spec["outputs"] = new JsonArray(step.Outputs);
        if (step.Saves == Saves.DirEverySecond) spec["checkpoint"] = new JsonObject { ["every"] = "1s" };
        if (step.Saves == Saves.OwnFolder) spec["checkpoint"] = new JsonObject { ["folder"] = Step.CheckpointFolder };
        return spec;
    }
}
