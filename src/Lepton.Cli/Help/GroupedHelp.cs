using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Lepton.Cli.Output;

namespace Lepton.Cli.Help;

/// <summary><c>--help</c>: the commands in groups, or the library's help for one command with its examples.</summary>
internal sealed class GroupedHelp(Terminal terminal) : SynchronousCommandLineAction
{
    private const int Columns = 80;

    public override bool ClearsParseErrors => true;

    private int Width => terminal.IsTerminal ? terminal.Width : Columns;

    public override int Invoke(ParseResult parseResult)
    {
        var command = parseResult.CommandResult.Command;

        // The library would list the arguments of the parent, which a subcommand does not take.
        foreach (var other in command.Parents.OfType<Command>().SelectMany(p => p.Arguments)) other.Hidden = true;
        if (command is not RootCommand) new HelpAction { MaxWidth = Width }.Invoke(parseResult);
        var lines = command is RootCommand
            ? Overview(command)
            : CommandGuide.ExamplesOf(command).Select(example => $"  $ {example}").Prepend("Examples:");
        foreach (var line in lines) terminal.Out.WriteLine(line);
        return ExitCodes.Done;
    }

    /// <summary>The answer to a bare <c>lepton</c>.</summary>
    public static IEnumerable<string> Basics(Command root)
    {
        var longest = CommandGuide.Basics.Max(basic => basic.Example.Length);
        return
        [
            root.Description!,
            "",
            .. CommandGuide.Basics.Select(basic => $"  lepton {basic.Example.PadRight(longest)}  {basic.Purpose}"),
            "",
            "Run 'lepton --help' for all commands, and 'lepton COMMAND --help' for one.",
        ];
    }

    private List<string> Overview(Command root)
    {
        List<string> lines = [root.Description!, "", "Usage:", "  lepton COMMAND [options]", "", "Commands:"];
        var longest = root.Subcommands.Max(command => command.Name.Length);
        foreach (var (title, examples) in CommandGuide.Groups)
        {
            lines.Add($" {title}");
            foreach (var name in examples.Select(example => example.Split(' ')[0]).Distinct())
            {
                var command = root.Subcommands.Single(known => known.Name == name);
                lines.AddRange(Row(name, longest, FirstClause(command.Description!)));
                lines.Add($"{new string(' ', longest)}    $ {CommandGuide.ExamplesOf(command).First()}");
            }

            lines.Add("");
        }

        lines.Add("Options:");
        longest = root.Options.Max(option => Label(option).Length);
        lines.AddRange(root.Options.SelectMany(option => Row(Label(option), longest, option.Description!)));
        lines.AddRange(["", "Run 'lepton COMMAND --help' for the options and examples of a command."]);
        return lines;
    }

    private IEnumerable<string> Row(string label, int labelWidth, string text) =>
        WordWrap.Of(text, Width - labelWidth - 4)
            .Select((line, i) => $"  {(i == 0 ? label : "").PadRight(labelWidth)}  {line}");

    private static string FirstClause(string text) => text.Split(["; ", ". "], StringSplitOptions.None)[0].TrimEnd('.');

    private static string Label(Option option)
    {
        var names = option.Aliases.Where(alias => alias is ['-', not '?']).Append(option.Name);
        return $"{string.Join(", ", names)} {option.HelpName}".TrimEnd();
    }
}
