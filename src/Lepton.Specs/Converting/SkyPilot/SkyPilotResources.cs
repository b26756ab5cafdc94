using System.Globalization;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Converts the <c>resources</c> of a SkyPilot task.</summary>
internal sealed partial class SkyPilotResources(Source? resources, Draft draft, Ledger ledger)
{
    private const string Docker = "docker:";

    private readonly CommonFields common = new(draft, ledger);

    /// <returns>The GPUs of each node; null if that depends on which choice is granted.</returns>
    public string? Convert()
    {
        var gpus = ConvertAccelerators();
        draft.Copy("resources.cpus", resources?["cpus"]);
        draft.CopyMap("labels", resources?["labels"]);
        if (Memory().Match(resources?["memory"]?.Text ?? "") is { Success: true, Groups: var size })
        {
            var power = size[2].Success ? "KMGT".IndexOf(char.ToUpperInvariant(size[2].Value[0])) + 1 : 3;
            var number = decimal.Parse(size[1].Value, CultureInfo.InvariantCulture);
            common.Memory(number * (1L << (10 * power)), resources!["memory"]);
        }

        foreach (var name in (string[])["cpus", "memory"])
        {
            if (resources?[name] is { Text: [.., '+'] } least && draft.Has($"resources.{name}"))
            {
                ledger.Changed(least, "A task gets this much and no more, also on a larger machine.");
            }
        }

        if (resources?["image_id"] is { Text: { } image } id && image.StartsWith(Docker, StringComparison.Ordinal))
        {
            draft.Set("run.image", image[Docker.Length..], id);
        }

        if (resources?["job_recovery"]?["recover_on_exit_codes"] is { } codes)
        {
            var list = codes.Node.IsScalar ? SpecNode.OfList([codes.Node]) : codes.Node;
            draft.Set("preemption.requeue.exitCodes", list, [.. codes.Leaves]);
        }

        if (resources?["job_recovery"]?["max_restarts_on_errors"] is { Count: { } restarts } most)
        {
            common.RetryFailures(restarts, most);
        }

        ConvertSpot();
        foreach (var map in Alternatives().Append(resources))
        {
            ledger.Advise(map, AdviceOn);
            ledger.Routine(
                map, "cloud", "infra", "region", "zone", "use_spot", "disk_tier", "network_tier", "ports", "autostop",
                "job_recovery", "spot_recovery");
        }

        return gpus;
    }

    private static string? AdviceOn(string field) => field switch
    {
        "cloud" or "infra" or "region" or "zone" => "Name regions of your fleet in `placement.regions`.",
        "instance_type" => "Ask for its cpus, memory and accelerators instead.",
        "use_spot" => "Use `spot`, with never, allow or only.",
        "disk_size" or "disk_tier" => "Tasks share the disk of their node.",
        "ports" => "Lepton opens no ports. The program listens on the network of its node.",
        "image_id" => "Only a container image can be named: docker:NAME.",
        "job_recovery" or "spot_recovery" => "Lepton restarts a task whose node is lost.",
        _ => null,
    };

    /// <summary>A map of one model to its number, a set of choices, a list of choices, or one choice.</summary>
    private static IEnumerable<(string Text, Source From)> Choices(Source? accelerators) => accelerators switch
    {
        null => [],
        { Text: { } text } => [(text, accelerators)],
        { Kind: NodeKind.Map } => accelerators.Fields.Where(choice => choice.Children.Count == 0)
            .Select(choice => (choice.Text is null ? choice.Name : $"{choice.Name}:{choice.Text}", choice)),
        _ => accelerators.Items.Where(choice => choice.Text is not null).Select(choice => (choice.Text!, choice)),
    };

    private IReadOnlyList<Source?> Alternatives() => (resources?["ordered"] ?? resources?["any_of"])?.Items ?? [];

    /// <summary>An alternative that says nothing has the value of the resources around it.</summary>
    private void ConvertSpot()
    {
        var own = resources?["use_spot"];
        Source?[] choices = Alternatives() is [] ? [own] : [.. Alternatives().Select(one => one?["use_spot"] ?? own)];
        var onSpot = choices.Where(choice => choice?.Is("true") == true).ToArray();
        if (onSpot.Length > 0) draft.Set("spot", onSpot.Length == choices.Length ? "only" : "allow", onSpot);
        foreach (var choice in choices.Append(own)) ledger.Implied(choice, "false");
    }

    private string? ConvertAccelerators()
    {
        var own = resources?["accelerators"];
        var lists = own is null ? Alternatives().Select(alternative => alternative?["accelerators"]) : [own];
        var choices = lists.SelectMany(Choices).ToList();
        var texts = choices.Select(choice => choice.Text).Distinct(StringComparer.Ordinal).ToList();
        Source[] from = [.. choices.Select(choice => choice.From)];
        if (texts is [var one] && Fraction().Match(one) is { Success: true, Groups: var part })
        {
            draft.Set("resources.accelerators", part[1].Value, from);
            draft.Set("resources.fraction", SpecNode.OfNumber(part[2].Value), from);
            return "1";
        }

        var isOrdered = own is null ? resources?["ordered"] is not null : own.Kind == NodeKind.List;
        var several = Draft.Map((isOrdered ? "ordered" : "any_of", Draft.Texts(texts)));
        if (texts.Count == 0) return "0";
        draft.Set("resources.accelerators", texts.Count == 1 ? SpecNode.OfText(texts[0]) : several, from);
        var counts = texts.Select(text => text.Split(':').ElementAtOrDefault(1) ?? "1").Distinct().ToList();
        return counts is [var count] && count.All(char.IsAsciiDigit) ? count : null;
    }

    [GeneratedRegex(@"\A([0-9]{1,9}(?:\.[0-9]{1,6})?) ?(?:([KMGTkmgt])i?[Bb]?)?\+?\z")]
    private static partial Regex Memory();

    [GeneratedRegex(@"\A([^:]+):(0\.[0-9]+)\z")]
    private static partial Regex Fraction();
}
