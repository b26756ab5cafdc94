using System.Collections.Immutable;

namespace Lepton.Specs;

/// <summary>
/// Which fields and values a server supports. Everything else that the format knows is refused by name, never ignored.
/// </summary>
internal sealed class Capabilities
{
    /// <summary>What this server supports. Each field declares its places in its table.</summary>
    public static readonly Capabilities Server = new(
        Enum.GetValues<SpecPlace>().ToDictionary(place => place, DeclaredAt),
        new Dictionary<string, ImmutableArray<string>>
        {
            ["kind"] = ["Task", "TaskArray", "Gang", "Job", "Service"],
            ["run.handler"] = ["noop"],
            ["budget.onExceed"] = ["hold", "stop", "warn"],
            ["resources.interconnect"] = ["any", "nvlink"],
            ["gang.roles.resources.interconnect"] = ["any", "nvlink"],
        });

    /// <summary>The whole format, for documents that are read but not submitted.</summary>
    public static readonly Capabilities All = new(null, new Dictionary<string, ImmutableArray<string>>());

    private static readonly Dictionary<SpecPlace, ImmutableArray<string>> RequiredNames = new()
    {
        [SpecPlace.Task] = ["apiVersion", "kind", "name", "run"],
        [SpecPlace.TaskArray] = ["apiVersion", "kind", "name", "array", "run"],
        [SpecPlace.Gang] = ["apiVersion", "kind", "name", "gang", "run"],
        [SpecPlace.Job] = ["apiVersion", "kind", "name", "tasks"],
        [SpecPlace.Service] = ["apiVersion", "kind", "name", "run"],
        [SpecPlace.JobTask] = ["name", "run"],
    };

    private readonly Dictionary<SpecPlace, ImmutableArray<string>>? fields;
    private readonly Dictionary<SpecPlace, HashSet<string>> withParents = [];
    private readonly Dictionary<string, ImmutableArray<string>> values;

    private Capabilities(Dictionary<SpecPlace, ImmutableArray<string>>? fields, Dictionary<string, ImmutableArray<string>> values)
    {
        this.fields = fields;
        this.values = values;
        foreach (var (place, paths) in fields ?? [])
        {
            var set = withParents[place] = new HashSet<string>(StringComparer.Ordinal);
            foreach (var path in paths)
            {
                for (var end = path.Length; end > 0; end = path.LastIndexOf('.', end - 1)) set.Add(path[..end]);
            }
        }
    }

    /// <summary>True for a supported field and for the maps on the way to one.</summary>
    public bool Supports(SpecPlace place, string path) => fields is null || withParents[place].Contains(path);

    /// <summary>The only values supported at a path; empty = all.</summary>
    public ImmutableArray<string> ValuesOf(string path) => values.GetValueOrDefault(path, []);

    public static ImmutableArray<string> RequiredAt(SpecPlace place) => RequiredNames[place];

    /// <summary>The path, from the same map, of a field that replaces a required one; null if there is none.</summary>
    public static string[]? SubstituteFor(string path) => path switch
    {
        "run" => ["gang", "roles"],
        "gang.size" => ["roles"],
        _ => null,
    };

    /// <summary>All supported paths of a place; empty where everything is supported.</summary>
    public ImmutableArray<string> PathsAt(SpecPlace place) => fields?[place] ?? [];

    /// <summary>What to do with a field that is supported in another place; null where no place supports it.</summary>
    public string? ElsewhereHint(SpecPlace place, string path)
    {
        bool At(SpecPlace other) => other != place && Supports(other, path);
        return place switch
        {
            SpecPlace.TaskArray when path == "parallelism" => "Did you mean 'array.parallelism'?",
            SpecPlace.JobTask when At(SpecPlace.Job) => "Put it at the top level.",
            SpecPlace.Job when At(SpecPlace.JobTask) => "Put it into the entries of tasks.",
            SpecPlace.JobTask => null,
            SpecPlace.Service when At(SpecPlace.Task) => "Remove it: a service has no such setting.",
            _ when At(SpecPlace.Service) && !At(SpecPlace.Task) && !At(SpecPlace.Gang) => "Use `kind: Service`.",
            _ when At(SpecPlace.TaskArray) => "Use `kind: TaskArray`.",
            _ when At(SpecPlace.Gang) => "Use `kind: Gang`.",
            _ when At(SpecPlace.Job) => "Use `kind: Job`.",
            _ when At(SpecPlace.JobTask) => "Use `kind: Job` and put it into the entries of tasks.",
            _ => null,
        };
    }

    /// <summary>
    /// Full paths, as seen from the top level, of the fields with a name: where a field in the wrong place belongs.
    /// </summary>
    public IEnumerable<string> PathsNamed(SpecPlace place, string name)
    {
        if (fields is null) yield break;
        foreach (var path in Named(place, name)) yield return path;
        foreach (var path in place == SpecPlace.Job ? Named(SpecPlace.JobTask, name) : []) yield return "tasks[]." + path;
    }

    private static ImmutableArray<string> DeclaredAt(SpecPlace place) =>
        [.. place == SpecPlace.JobTask ? JobFields.Task.FieldPaths(place) : JobFields.Job.FieldPaths(place)];

    private IEnumerable<string> Named(SpecPlace place, string name) =>
        withParents[place].Where(p => IsNamed(p, name)).OrderBy(p => p.Length).ThenBy(p => p, StringComparer.Ordinal);

    /// <summary>What stands deeper than two levels is no home to a stray field: its name says too little.</summary>
    private static bool IsNamed(string path, string name) =>
        path.Count(c => c == '.') <= 1 && path.EndsWith(name, StringComparison.Ordinal) && (path.Length == name.Length || path[path.Length - name.Length - 1] == '.');
}
