namespace Lepton.Specs;

/// <summary>The tables of a spec as a whole and of an entry of <c>tasks</c>.</summary>
internal static class JobFields
{
    public const string ApiVersion = "lepton.dev/v1";

    private static readonly TextShape Version = new(
        "an apiVersion", SpecLimits.ShortChars,
        (v, _) => v == ApiVersion ? null : new("is not a version this server knows.", $"Did you mean '{ApiVersion}'?"),
        $"^{ApiVersion}$");

    public static readonly EnumShape<SpecKind> Kind = new(
        ("Task", SpecKind.Task), ("TaskArray", SpecKind.TaskArray), ("Gang", SpecKind.Gang), ("Job", SpecKind.Job),
        ("Service", SpecKind.Service));

    private static readonly EnumShape<Durability> DurabilityWords =
        new(("region", Durability.Region), ("buddy", Durability.Buddy));

    private static readonly ObjectShape<ArrayDocument> Array = new ObjectShape<ArrayDocument>(() => new(), "count")
    {
        Short = new(ArrayRange.Read, ["integer", "string"], "For example {count: 100}."),
    }
        .Field("count", new IntShape(1, SpecLimits.Tasks),
            d => d.Count == 0 ? null : d.Count, (d, v) => d with { Count = v }, "Number of tasks.")
        .Field("first", new IntShape(0, SpecLimits.FirstIndex), d => d.First, (d, v) => d with { First = v },
            "The index of the first task. The others follow consecutively. Default 0.")
        .Field("parallelism", new IntShape(1, SpecLimits.Tasks), d => d.Parallelism, (d, v) => d with { Parallelism = v },
            "How many tasks run at a time, over all regions. Default: as many as fit.");

    private static readonly ObjectShape<SplitDocument> Split = new ObjectShape<SplitDocument>(() => new(), "by")
        .Field("by", new EnumShape<SplitBy>(("count", SplitBy.Count), ("inputs", SplitBy.Inputs)),
            d => d.By, (d, v) => d with { By = v },
            "`count`: a number of equal tasks. `inputs`: one task for each entry of a list, and for each object of a "
            + "prefix.")
        .Field("of", Rules.Short, d => d.Of, (d, v) => d with { Of = v }, "The name of the input, for `by: inputs`.")
        .Field("count", new IntShape(1, SpecLimits.Tasks), d => d.Count, (d, v) => d with { Count = v },
            "The number of tasks, for `by: count`.")
        .Field("include", SplitFilter.Globs, d => d.Include, (d, v) => d with { Include = v },
            "Globs such as `*.csv`. Only the objects of a prefix that match one get a task.")
        .Field("exclude", SplitFilter.Globs, d => d.Exclude, (d, v) => d with { Exclude = v },
            "Globs such as `_SUCCESS`. The objects of a prefix that match one get no task.");

    private static readonly ListShape<string> GridValues =
        new(Rules.GridValue, 1, SpecLimits.Combinations, "values") { Unique = true };

    private static readonly ListShape<InputDocument> InputList = new(new InputShape(), 1, SpecLimits.Inputs, "inputs")
    {
        Single = uri => uri.Kind == NodeKind.Text ? new(NodeKind.List, uri.Mark) { Items = [uri] } : null,
        TakesOneMap = true,
    };

    private static readonly MapShape<ValueList<InputDocument>> Inputs =
        new(Rules.Name, InputList, 100, "inputs", sorted: false);

    public static readonly ObjectShape<TaskDocument> Task =
        new ObjectShape<TaskDocument>(() => new()) { Place = SpecPlace.JobTask }
        .Field("name", Rules.Name, d => d.Name, (d, v) => d with { Name = v },
            "The name of the step, which differs from the names of the others.")
        .Field("inputs", Inputs, d => d.Inputs, (d, v) => d with { Inputs = v },
            "Inputs of this step, beside those of the job.")
        .Field("split", Split, d => d.Split, (d, v) => d with { Split = v },
            "Makes several tasks of the step. Default: one task.")
        .Field("map", MapFields.Shape, d => d.Map, (d, v) => d with { Map = v },
            "Items for warm workers, each of which answers many.")
        .Field("grid", new MapShape<ValueList<string>>(Rules.Axis, GridValues, 16, "axes", sorted: false),
            d => d.Grid, (d, v) => d with { Grid = v },
            "Lists of values by name, with one task for every combination. The last name varies fastest. No list has a "
            + "value twice.")
        .Field("parameters", SweepFields.Sets, d => d.Parameters, (d, v) => d with { Parameters = v },
            "Sets of values, with one task for each. Commands read them like those of a grid.")
        .Field("random", SweepFields.Random, d => d.Random, (d, v) => d with { Random = v },
            "Randomly sampled sets of values, with one task for each.")
        .Field("earlyStopping", SweepFields.EarlyStopping, d => d.EarlyStopping, (d, v) => d with { EarlyStopping = v },
            "Stops the tasks whose metric falls behind, by successive halving.")
        .Field("minSucceeded", new IntShape(1, SpecLimits.Tasks), d => d.MinSucceeded,
            (d, v) => d with { MinSucceeded = v }, "Later steps run if this many of the tasks succeed. Default: all.")
        .Field("only", new IntShape(0, SpecLimits.Tasks - 1), d => d.Only, (d, v) => d with { Only = v },
            "Runs only the task with this number, which keeps its parameters, input and index.")
        .AddWork();

    public static readonly ObjectShape<JobDocument> Job = new ObjectShape<JobDocument>(() => new())
        .Field("apiVersion", Version, d => d.ApiVersion, (d, v) => d with { ApiVersion = v }, "Version of the format.")
        .Field("kind", Kind, d => d.Kind, (d, v) => d with { Kind = v },
            "`Task`: one task. `TaskArray`: several equal ones. `Gang`: several that start together. `Job`: several "
            + "steps. `Service`: replicas that answer requests.")
        .Field("name", Rules.Name, d => d.Name, (d, v) => d with { Name = v },
            "The name of the job: up to 63 of `a-z`, `0-9` and `-`. It need not be unique.")
        .Field("queue", Rules.Name, d => d.Queue, (d, v) => d with { Queue = v },
            "One of the region's queues. Default `default`.")
        .Field("priority", new IntShape(0, 100), d => d.Priority, (d, v) => d with { Priority = v },
            "Higher goes first. Default 50, and 80 for a service.")
        .Field("durability", DurabilityWords, d => d.Durability, (d, v) => d with { Durability = v },
            "`region`: the job is accepted when it is on the disk of its region. `buddy`: when a second region has it "
            + "too. Default: `buddy` if the region has buddies.",
            Places.Header)
        .Field("after", AfterFields.Shape, d => d.After, (d, v) => d with { After = v },
            "Jobs that must end first. `after: JOB_ID` is short for one job.",
            Places.Header)
        .Field("schedule", ScheduleFields.Shape, d => d.Schedule, (d, v) => d with { Schedule = v },
            "Submits the job at each due time. `schedule: \"30 2 * * *\"` is short for its `cron`.", Places.Header)
        .Field(
            "notify",
            new ListShape<string>(Rules.Name, 1, 8, "webhooks") { Unique = true, Single = ListShape<string>.One },
            d => d.Notify,
            (d, v) => d with { Notify = v },
            "Webhooks of the region file to call for a job's stalls and end, or a service's updates.")
        .Field("parallelism", new IntShape(1, SpecLimits.Tasks), d => d.Parallelism,
            (d, v) => d with { Parallelism = v },
            "How many tasks run at a time, over all regions. Not with a gang. Default: as many as fit.",
            Places.Job)
        .Field("array", Array, d => d.Array, (d, v) => d with { Array = v }, "Size of a TaskArray.", Places.TaskArray)
        .Field("inputs", Inputs, d => d.Inputs, (d, v) => d with { Inputs = v },
            "Objects and prefixes by name, which tasks find as `${inputs.NAME}`. In a Job also lists to split by. An "
            + "entry is a URI, or has the fields below. A step may have its own.")
        .AddWork()
        .AddService()
        .Field("tasks", new ListShape<TaskDocument>(Task, 1, SpecLimits.Groups, "tasks"),
            d => d.Tasks, (d, v) => d with { Tasks = v },
            "The steps of the job.", Places.Job);
}
