using System.Text.Json.Nodes;

namespace Lepton.Specs;

/// <summary>The fields of the watchdog.</summary>
internal static class ProgressFields
{
    private static readonly ListShape<string> Command = new(Rules.Argument, 1, SpecLimits.CommandParts, "arguments")
    {
        Single = line => line.Kind != NodeKind.Text ? null : new(NodeKind.List, line.Mark)
        {
            Items = [.. ShellText.ShellOf(line.Text).Select(word => line with { Text = word }), line],
        },
    };

    public static readonly ObjectShape<ProgressDocument> Shape = new ObjectShape<ProgressDocument>(() => new())
    {
        Short = ShortForm.Of("timeout", "string", "For example {timeout: 10m}."),
    }
        .Field("timeout", new DurationOrAuto(), d => d.Timeout, (d, v) => d with { Timeout = v },
            "The longest time without progress, or `auto`. `progress: 5m` is short for it. Default `auto`.")
        .Field("startWithin", Duration("a duration"), d => d.StartWithin, (d, v) => d with { StartWithin = v },
            "The longest time to the first progress. Default 30m, or the timeout if that is longer.")
        .Field("onStall", Command, d => d.OnStall, (d, v) => d with { OnStall = v },
            "A command that runs in a stalled attempt before it is killed: a list, or a line for the shell. Its output "
            + "goes to the log.");

    private static UnitShape<TimeSpan> Duration(string what) => new(
        what, "10m", DurationText.TryParse, DurationText.Format, DurationText.Guess, TimeSpan.FromSeconds(1),
        SpecLimits.Duration);

    private sealed class DurationOrAuto : Shape<TimeSpan>
    {
        private readonly UnitShape<TimeSpan> _duration = Duration("a duration or auto");

        public override bool TryRead(SpecNode node, Scope scope, out TimeSpan value)
        {
            value = TimeSpan.Zero;
            return (node.Kind == NodeKind.Text && node.Text.Equals("auto", StringComparison.OrdinalIgnoreCase))
                || _duration.TryRead(node, scope, out value);
        }

        public override SpecNode Write(TimeSpan value) =>
            value == TimeSpan.Zero ? SpecNode.OfText("auto") : _duration.Write(value);

        public override JsonObject Schema(SchemaScope scope) => _duration.Schema(scope);
    }
}
