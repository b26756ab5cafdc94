using System.Collections.Immutable;
using System.CommandLine;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary>Filters that several commands share: by state, label, name and queue.</summary>
internal sealed class Filters(IReadOnlyList<string> states, string what)
{
    private readonly Option<string[]> _state = new("--state")
    {
        Description = "Only these states, e.g. " + string.Join(',', states.Take(2)).ToLowerInvariant() + ".",
        HelpName = "STATES",
    };

    private readonly Option<string[]> _label = new("--label", "-l")
    {
        Description = "Only with this label; may be repeated.",
        HelpName = "NAME=VALUE",
    };

    private readonly Option<string?> _name = new("--name")
    {
        Description = $"Only {what} of this whole name.",
        HelpName = "NAME",
    };

    private readonly Option<string?> _queue = new("--queue")
    {
        Description = "Only in this queue.",
        HelpName = "QUEUE",
    };

    public void AddTo(Command command)
    {
        foreach (var option in (ReadOnlySpan<Option>)[_state, _label, _name, _queue]) command.Options.Add(option);
    }

    public string? Name(ParseResult parsed) => parsed.GetValue(_name);

    public string? Queue(ParseResult parsed) => parsed.GetValue(_queue);

    /// <exception cref="UsageException">A state that is none.</exception>
    public ImmutableArray<string> States(ParseResult parsed)
    {
        const StringSplitOptions Clean = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        if (parsed.GetValue(_state) is not { Length: > 0 } given) return [];
        return [.. given.SelectMany(text => text.Split(',', Clean)).Select(Known)];
    }

    /// <exception cref="UsageException">One that is not name=value.</exception>
    public ImmutableSortedDictionary<string, string> Labels(ParseResult parsed)
    {
        var labels = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var text in parsed.GetValue(_label) ?? [])
        {
            var equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals < 1)
            {
                throw new UsageException($"--label '{text}' is not name=value.", "For example -l team=nlp.");
            }

            labels[text[..equals]] = text[(equals + 1)..];
        }

        return labels.ToImmutable();
    }

    private string Known(string given)
    {
        if (states.FirstOrDefault(IsMeant) is { } state) return state;
        var ofTasks = TaskStates.All.Any(IsMeant);
        throw new UsageException(
            $"--state '{given}' is not known{(ofTasks ? " of jobs" : "")}.",
            $"Known are: {string.Join(", ", states)}.{(ofTasks ? $" Use `lepton tasks --state {given}`." : "")}");

        bool IsMeant(string one) => string.Equals(one, given, StringComparison.OrdinalIgnoreCase);
    }
}
