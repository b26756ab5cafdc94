using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using Lepton.Cli.Output;
using Lepton.Specs;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton convert FILE</c> writes the spec for a file of another system. It needs no server.</summary>
internal static class ConvertCommand
{
    /// <summary>The width of notes on a terminal while the spec goes to a file.</summary>
    private const int UsualWidth = 80;

    public static Command Create(Runner runner)
    {
        var file = new Argument<string>("FILE")
        {
            Description = "An sbatch script, a SkyPilot task, or a job of Kubernetes or Kubeflow; - for stdin.",
        };
        var arguments = new Argument<string[]>("ARGUMENTS")
        {
            Description = "The arguments of an sbatch script, after --.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var strict = new Option<bool>("--strict")
        {
            Description = "Exit with 3 if a difference can change the job's outcome.",
        };
        var command = new Command("convert", "Turn a file of Slurm, SkyPilot or Kubernetes into a job spec.")
        {
            file, arguments, strict,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            var isJson = context.Print.Asked == OutputKind.Json;
            if (!isJson) context.RefuseOutput("convert writes YAML with comments, or JSON with -o json");
            var (path, words) = (parsed.GetRequiredValue(file), parsed.GetValue(arguments) ?? []);
            if (words.Length > parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Skip(1).Count())
            {
                throw new UsageException($"convert does not know '{words[0]}'.", "Put a script's arguments after --.");
            }

            var (shown, name) = path == "-" ? ("stdin", "") : (path, Path.GetFileNameWithoutExtension(path));
            var conversion = SpecConverter.Convert(await SpecFile.Bytes(context, path), name, words);
            if (conversion.Yaml is not { } yaml)
            {
                var errors = conversion.Errors.Select(e => $"{At(shown, e.Line)}: {e.Message} {e.Hint}".TrimEnd());
                throw new UsageException(string.Join($"{Environment.NewLine}       ", errors));
            }

            ConversionNote[] notes = [.. conversion.Notes.OrderByDescending(note => note.ChangesOutcome)];
            var report = new ConversionReport(yaml, Array.Exists(notes, note => note.ChangesOutcome), notes);
            var fails = report.ChangesOutcome && parsed.GetValue(strict);
            if (isJson) context.Print.Data(report, CliJson.Default.ConversionReport, _ => [], _ => { });
            else await context.Terminal.Raw(Encoding.UTF8.GetBytes(yaml), context.Cancel);
            foreach (var group in isJson ? [] : notes.GroupBy(note => note.ChangesOutcome))
            {
                if (!context.Print.IsQuiet || (fails && group.Key)) Report(context.Terminal, shown, group);
            }

            return fails ? ExitCodes.Refused : ExitCodes.Done;
        });
        return command;
    }

    private static string At(string file, int line) => line > 0 ? $"{file}:{line}" : file;

    /// <summary>A pipe gets one line for each note, and each line begins with the name of the file.</summary>
    private static void Report(Terminal terminal, string file, IGrouping<bool, ConversionNote> notes)
    {
        var title = notes.Key ? "These can change the job's outcome:" : "Routine:";
        var width = terminal.IsTerminal ? terminal.Width : UsualWidth;
        terminal.Error.WriteLine(terminal.IsErrorTerminal ? title : Harmless.Text($"{file}: {title}"));
        foreach (var line in notes.Select(note => Harmless.Text($"{At(file, note.Line)}: {note.Text}")))
        {
            terminal.Error.WriteLine(
                terminal.IsErrorTerminal ? $"  {string.Join("\n    ", WordWrap.Of(line, width - 4))}" : line);
        }
    }
}
