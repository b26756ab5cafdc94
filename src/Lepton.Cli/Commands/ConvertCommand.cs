using System.CommandLine;
using System.Text;
using Lepton.Specs;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton convert FILE</c> writes the spec for a file of another system. It needs no server.</summary>
internal static class ConvertCommand
{
    public static Command Create(Runner runner)
    {
        var file = new Argument<string>("FILE")
        {
            Description = "An sbatch script, a SkyPilot task, or a job of Kubernetes or Kubeflow; - for stdin.",
        };
        var command = new Command("convert", "Turn a file of Slurm, SkyPilot or Kubernetes into a job spec.") { file };
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("convert writes YAML with comments");
            var path = parsed.GetRequiredValue(file);
            var (shown, name) = path == "-" ? ("stdin", "") : (path, Path.GetFileNameWithoutExtension(path));
            var conversion = SpecConverter.Convert(await SpecFile.Bytes(context, path), name);
            string At(int line) => line > 0 ? $"{shown}:{line}" : shown;
            if (conversion.Yaml is not { } yaml)
            {
                var errors = conversion.Errors.Select(e => $"{At(e.Line)}: {e.Message} {e.Hint}".TrimEnd());
                throw new UsageException(string.Join($"{Environment.NewLine}       ", errors));
            }

            await context.Terminal.Raw(Encoding.UTF8.GetBytes(yaml), context.Cancel);
            foreach (var note in conversion.Notes) context.Print.Note($"{At(note.Line)}: {note.Text}");
            return ExitCodes.Done;
        });
        return command;
    }
}
