using System.CommandLine;
using Lepton.Cli.Commands;
using Lepton.Cli.Output;
using Lepton.Specs;

namespace Lepton.Cli.Running;

/// <summary>The options of <c>lepton run</c>, each a usual field of a spec.</summary>
internal sealed class RunOptions
{
    private readonly Argument<string[]> _command = new("command")
    {
        Description = "Program and arguments, as typed; one text with spaces is read by a shell.",
        Arity = ArgumentArity.ZeroOrMore,
        HelpName = "COMMAND",
    };

    private readonly Option<string?> _gpus = Text("--gpus", "GPUs: 2, or H100:2 for a model.", "N|MODEL:N");
    private readonly Option<string?> _cpus = Text("--cpus", "Cores. Default: 1, or the GPUs' share of the node.", "N");
    private readonly Option<string?> _memory =
        Text("--memory", "Memory, such as 16GiB. Default: 512MiB, or the GPUs' share of the node.", "SIZE");

    private readonly Option<bool> _wholeNode = new("--whole-node") { Description = "Give each task a node to itself." };
    private readonly Option<bool> _args = new("--args")
    {
        Description = "Pass the words after -- to the image's entry point. With no words, --image alone runs it.",
    };

    private readonly Option<string?> _time =
        Text("--time-limit", "End it when it runs longer, such as 2h.", "TIME", "--time");

    private readonly Option<string?> _steps =
        Text("--total-steps", "The step at which it ends, for its estimated end.", "N");

    private readonly ResumeOptions _resume = new();

    private readonly Option<string?> _optimize =
        Text("--optimize", "Choose GPUs by time or by cost. Default: time.", "GOAL");

    private readonly Option<string?> _name = Text("--name", "Name of the job. Default: after the program.", "NAME");
    private readonly Option<string?> _queue = Text("--queue", "Queue it waits in.", "QUEUE");
    private readonly Option<int?> _priority =
        Arguments.Number("--priority", "0 to 100, higher first. Default: 50.", 0, 100);

    private readonly Option<string[]> _regions =
        Several("--region", "Only there. May be given several times.", "REGION");

    private readonly Option<string[]> _env =
        Several("--env", "A variable for the program; without a value, the one set here.", "NAME[=VALUE]", "-e");

    private readonly Option<string[]> _labels = Several("--label", "A label to find it by.", "NAME=VALUE", "-l");
    private readonly Option<string?> _image = Text("--image", "Container image to run in.", "IMAGE");
    private readonly Option<string?> _workdir = Text("--workdir", "Absolute folder to run in.", "DIR");
    private readonly Option<string[]> _outputs =
        Several("--outputs", "Files that the task must write below LEPTON_OUTPUT_DIR.", "PATTERN");

    private readonly Option<string[]> _inputs =
        Several("--input", "An object or prefix to fetch; {NAME} in the command is its path.", "NAME=URI");

    private readonly Option<string?> _files =
        Text("--files", "Folder to upload with the job. Default: this one, if the command names a file of it.", "DIR");

    private readonly Option<bool> _noFiles = new("--no-files") { Description = "Upload no files." };

    private readonly Option<int?> _array =
        Arguments.Number("--array", "Number of tasks; each has its LEPTON_INDEX.", 1, SpecLimits.Tasks);

    private readonly Option<int?> _gang =
        Arguments.Number("--gang", "Number of members that start together.", 1, 100_000);

    private readonly Option<bool> _setup = new("--setup")
    {
        Description = "Build an environment from uv.lock, requirements.txt, environment.yml or setup.sh.",
    };

    private readonly Option<string?> _setupFrom = Text("--setup-from", "Build it from this file.", "FILE");

    private readonly Option<string[]> _grid =
        Several("--grid", "A task for each value, which {NAME} in the command stands for.", "NAME=A,B");

    private readonly Option<string[]> _after = Several("--after", "Start when this job has succeeded.", "ID");

    public void AddTo(Command command)
    {
        command.Arguments.Add(_command);
        _command.Validators.Add(result =>
        {
            // What stands before the program and is no option of ours would be run as the program.
            if (result.Tokens is [{ Value: ['-', ..] unknown }, ..]
                && result.GetResult(_args) is not { Implicit: false })
                result.AddError(ParseErrors.Unknown(command, unknown));
        });
        foreach (var option in (ReadOnlySpan<Option>)
            [
                _gpus, _cpus, _memory, _time, _name, _queue, _priority, _regions, _env, _labels, _image, _workdir,
                _files, _noFiles, _inputs, _outputs, _array, _gang, _setup, _setupFrom, _grid, _after,
                _steps, .. _resume.All, _optimize, _wholeNode, _args,
            ])
        {
            command.Options.Add(option);
        }
    }

    /// <summary>Adds the command and the options that apply to the workers of a map.</summary>
    public void AddOfWorkerTo(Command command)
    {
        AddTo(command);
        foreach (var option in (ReadOnlySpan<Option>)[_outputs, _array, _gang, _grid, _steps, .. _resume.All])
        {
            command.Options.Remove(option);
        }

        _time.Description = "End a worker when it runs longer, such as 2h.";
    }

    /// <summary>Adds the options that describe one task, for a command that brings its own program.</summary>
    public void AddOfOneTaskTo(Command command)
    {
        foreach (var option in (ReadOnlySpan<Option>)
            [
                _gpus, _cpus, _memory, _time, _name, _queue, _priority, _regions, _env, _labels, _image, _workdir,
                _files, _inputs, _outputs, _setup, _setupFrom, _wholeNode,
            ])
        {
            command.Options.Add(option);
        }

        _name.Description = $"Name of the job. Default: {command.Name}.";
        _files.Description = "Folder to upload with the job. Default: none, or this one with --setup.";
    }

    public RunAsked Read(ParseResult parsed) => Read(parsed, parsed.GetValue(_command) ?? []);

    public RunAsked Read(ParseResult parsed, IReadOnlyList<string> program) => new([.. program.Select(ForLinux)])
    {
        Name = parsed.GetValue(_name),
        Gpus = parsed.GetValue(_gpus),
        Cpus = parsed.GetValue(_cpus),
        Memory = parsed.GetValue(_memory),
        WholeNode = parsed.GetValue(_wholeNode),
        AreArgs = parsed.GetValue(_args),
        Queue = parsed.GetValue(_queue),
        Priority = parsed.GetValue(_priority),
        TimeLimit = parsed.GetValue(_time),
        Steps = parsed.GetValue(_steps),
        Resuming = _resume.Read(parsed),
        Optimize = parsed.GetValue(_optimize),
        Image = parsed.GetValue(_image),
        Workdir = parsed.GetValue(_workdir),
        Regions = parsed.GetValue(_regions) ?? [],
        Labels = parsed.GetValue(_labels) ?? [],
        Env = parsed.GetValue(_env) ?? [],
        Inputs = parsed.GetValue(_inputs) ?? [],
        Outputs = [.. (parsed.GetValue(_outputs) ?? []).Select(Slashed)],
        Files = parsed.GetValue(_files),
        NoFiles = parsed.GetValue(_noFiles),
        Array = parsed.GetValue(_array),
        Gang = parsed.GetValue(_gang),
        Setup = parsed.GetValue(_setupFrom) is { } file ? Slashed(file)
            : parsed.GetValue(_setup) ? SetupDocument.Auto : null,
        Grid = parsed.GetValue(_grid) ?? [],
        After = parsed.GetValue(_after) ?? [],
    };

    private static string ForLinux(string word) =>
        OperatingSystem.IsWindows() ? NamedPaths.WithSlashes(word, Environment.CurrentDirectory) : word;

    private static string Slashed(string path) => path.Replace(Path.DirectorySeparatorChar, '/');

    private static Option<string?> Text(string name, string description, string value, params string[] aliases) =>
        new(name, aliases) { Description = description, HelpName = value };

    private static Option<string[]> Several(string name, string description, string value, params string[] aliases) =>
        new(name, aliases) { Description = description, HelpName = value, AllowMultipleArgumentsPerToken = false };
}
