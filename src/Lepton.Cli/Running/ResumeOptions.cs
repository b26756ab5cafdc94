using System.CommandLine;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Lepton.Cli.Running;

/// <summary>The options of <c>lepton run</c> that say how a program stops and resumes.</summary>
internal sealed class ResumeOptions
{
    public static readonly (string Field, string Option, string Value, string Help)[] Table =
    [
        ("checkpoint.folder", "--checkpoint-folder", "DIR", "Where the program saves; it resumes from there."),
        ("checkpoint.resumeArgs", "--resume-args", "ARGS",
            "Added when there is a checkpoint, such as '--resume {newest:*.pt}'."),
        ("checkpoint.shared", "--checkpoint-shared", "true|false", "Require or forbid one folder for the whole gang."),
        ("preemption.signal", "--stop-signal", "SIGNAL", "The signal at which the program saves. Default: SIGTERM."),
        ("preemption.graceSeconds", "--grace-seconds", "N", "Time between that signal and the kill. Default: 10."),
        ("preemption.requeue.max", "--requeue", "N", "How often the program may ask for another attempt."),
        ("preemption.requeue.exitCodes", "--requeue-exit-codes", "A,B", "The exit codes by which it asks."),
        ("progressPattern", "--progress-pattern", "REGEX", @"Finds the step in a line, such as 'iter (?<step>\d+)'."),
    ];

    public IReadOnlyList<Option<string?>> All { get; } =
        [.. Table.Select(row => new Option<string?>(row.Option) { Description = row.Help, HelpName = row.Value })];

    public static void Add(JsonObject spec, IEnumerable<(string Field, string Text)> given)
    {
        foreach (var (field, text) in given)
        {
            var path = field.Split('.');
            path[..^1].Aggregate((JsonNode)spec, (map, name) => map[name] ??= new JsonObject())[path[^1]] =
                path[^1] switch
                {
                    "resumeArgs" => Regex.Replace(text, @"(?<!\$)(?=\{(newest:|exists:|checkpoint\}))", "$$"),
                    "shared" when bool.TryParse(text, out var isShared) => isShared,
                    "exitCodes" => new JsonArray([.. text.Split(',').Select(code => JsonValue.Create(code.Trim()))]),
                    _ => text,
                };
        }
    }

    public List<(string Field, string Text)> Read(ParseResult parsed) =>
    [
        .. from pair in Table.Zip(All)
           let text = parsed.GetValue(pair.Second)
           where text is not null
           select (pair.First.Field, text),
    ];
}
