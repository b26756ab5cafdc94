using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Converts the <c>service</c> of a SkyPilot task. Lepton chooses the port of each replica.</summary>
internal sealed partial class SkyPilotService(Source task, Draft draft, Ledger ledger)
{
    private const string Unfilled = "It names a variable that has no value in `envs`.";

    private Source Service => task["service"]!;

    private Source? Port =>
        (Service["ports"] ?? task["resources"]?["ports"])?.Leaves.ToList() is [var one] ? one : null;

    private string? Number => SkyPilotEnvs.Filled(Port?.Text, task) is [_, ..] text && text.All(char.IsAsciiDigit)
        ? text
        : null;

    public bool IsPort(Source variable) => Number is { } number && variable.Text == number
        && variable.Name.Contains("PORT", StringComparison.OrdinalIgnoreCase);

    /// <returns>The script, with Lepton's port in place of its own.</returns>
    public string Convert(ForeignScript script)
    {
        var policy = Service["replica_policy"];
        draft.Copy("replicas.min", policy?["min_replicas"] ?? Service["replicas"]);
        draft.Copy("replicas.max", policy?["max_replicas"]);
        CopySeconds("replicas.scaleDownAfter", policy?["downscale_delay_seconds"]);
        ledger.Advise(policy, field => field == "target_qps_per_replica"
            ? "Lepton scales by open requests. Set `replicas.target` to this rate times the seconds of a request."
            : null);
        ledger.Routine(Service, "replica_policy", "load_balancing_policy");
        ledger.Implied(Service["load_balancing_policy"], "least_load");
        ledger.Note(
            Service.Line, isDropped: false, "service",
            "Each region runs this many replicas. Callers need a key of your team: see `access`.");
        ConvertProbe(Service["readiness_probe"]);
        return ConvertPort(script);
    }

    private void CopySeconds(string path, Source? seconds)
    {
        if (seconds?.Count is { } count) draft.Set(path, $"{count}s", seconds);
    }

    private void ConvertProbe(Source? probe)
    {
        Copy(probe?["path"] ?? (probe?.Text is null ? null : probe), "ready", "path");
        CopySeconds("ready.within", probe?["initial_delay_seconds"]);
        foreach (var header in probe?["headers"]?.Fields ?? []) Copy(header, "ready.headers", header.Name);
        if (probe?["post_data"] is not { } body) return;
        if (body.Leaves.Any(leaf => leaf.Text is not null && SkyPilotEnvs.Filled(leaf.Text, task) is null))
        {
            ledger.Dropped(body, Unfilled);
        }
        else
        {
            draft.Set("ready.body", Filled(body.Node), [.. body.Leaves]);
        }
    }

    private void Copy(Source? source, string path, string name)
    {
        if (SkyPilotEnvs.Filled(source?.Text, task) is { } text) draft.SetIn(path, name, text, source);
        else if (source?.Text is not null) ledger.Dropped(source, Unfilled);
    }

    private SpecNode Filled(SpecNode node) => node with
    {
        Text = SkyPilotEnvs.Filled(node.Text, task) ?? node.Text,
        Items = [.. node.Items.Select(Filled)],
        Fields = [.. node.Fields.Select(field => field with { Value = Filled(field.Value) })],
    };

    /// <summary>The same number may also be a length or a size, so its place has to say that it is a port.</summary>
    private string ConvertPort(ForeignScript script)
    {
        var number = Number;
        var uses = script.Find(Digits()).Where(use => use.Value == number).ToList();
        var ports = uses.Where(use => AfterPortWord().IsMatch(script.Text, use.Index)).Select(use => use.Index)
            .ToHashSet();
        var text = ShellQuotes.Replace(
            script.Text, Digits(), use => ports.Contains(use.Index) ? "LEPTON_PORT" : null,
            use => ports.Remove(use.Index));
        foreach (var use in uses.Where(use => !ports.Contains(use.Index)))
        {
            ledger.Note(script.LineOf(use), isDropped: false, use.Value, "It stays. For the port, write $LEPTON_PORT.");
        }

        if (text != script.Text || (task["envs"]?.Fields ?? []).Any(IsPort))
        {
            ledger.Changed(Port, "Lepton chooses the port, and the program gets that one in place of this.");
        }
        else
        {
            const string Advice = "No replica gets ready until the program listens on the port in $LEPTON_PORT.";
            if (Port is null) ledger.Note(Service.Line, isDropped: true, "port", Advice);
            ledger.Dropped(Port, Advice);
        }

        return text;
    }

    [GeneratedRegex(@"(?<![\w.$])[0-9]+(?![\w.])")]
    private static partial Regex Digits();

    [GeneratedRegex(
        """\G(?<=(?:port|\s-p|http\.server|runserver)["']?(?:[\s=:,-]|\\\n){1,40}["']?|[\w\]\s"'=]:)""",
        RegexOptions.IgnoreCase)]
    private static partial Regex AfterPortWord();
}
