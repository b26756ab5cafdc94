using System.Diagnostics;
using Lepton.Tests.Shared;

namespace Lepton.Specs.Tests;

/// <summary>Runs the scripts of a spec in a folder of their own, as an agent does.</summary>
internal sealed class ConvertedTask(JobDocument spec, params (string Name, string Value)[] variables) : IDisposable
{
    private readonly string home = Directory.CreateTempSubdirectory("lepton-converted").FullName;
    private Process? process;
    private Task<string>? log;

    public string PathOf(string name) => Path.Combine(home, name);

    public void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), text);
    }

    /// <summary>Runs setup in the folder <c>build</c>, and removes that.</summary>
    public void Build()
    {
        Directory.CreateDirectory(PathOf("env"));
        Start("build", ["bash", "-ec", spec.Setup!.Script!]);
        Output();
        process = null;
        Directory.Delete(PathOf("build"), recursive: true);
    }

    public void Start()
    {
        Write("work/.lepton-script", spec.Run!.Script!);
        var program = RepositoryRoot.PathOf("src", "Lepton.Agent", "Gangs", "Slurm", "sbatch.py");
        var words = (spec.Run.Interpreter?.ToArray() ?? ["bash", "-e"])
            .SelectMany(IEnumerable<string> (word) => word == "lepton-sbatch" ? ["python3", "-EBS", program] : [word]);
        Start("work", [.. words, PathOf("work/.lepton-script")]);
    }

    public (int Code, string Log) End()
    {
        if (process is null) Start();
        Assert.True(process!.WaitForExit(TimeSpan.FromMinutes(3)), "The script has not ended.");
        return (process.ExitCode, log!.GetAwaiter().GetResult().TrimEnd());
    }

    /// <summary>The log of a task that has to succeed.</summary>
    public string Output()
    {
        var (code, text) = End();
        Assert.True(code == 0, $"Exit code {code}: {text}");
        return text;
    }

    public void Dispose()
    {
        process?.Kill(entireProcessTree: true);
        process?.Dispose();
        Directory.Delete(home, recursive: true);
    }

    private void Start(string folder, string[] command)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", "exec \"$@\" 2>&1 </dev/null", "sh", .. command])
        {
            RedirectStandardOutput = true,
            WorkingDirectory = Directory.CreateDirectory(PathOf(folder)).FullName,
        };
        (start.Environment["LEPTON_ENV_DIR"], start.Environment["LEPTON_OUTPUT_DIR"]) = (PathOf("env"), PathOf("out"));
        start.Environment["LEPTON_CHECKPOINT_DIR"] = PathOf("saves");
        foreach (var entry in spec.Run!.Env ?? []) start.Environment[entry.Name] = entry.Value;
        foreach (var (name, value) in variables) start.Environment[name] = value;
        process = Process.Start(start)!;
        log = Task.Factory.StartNew(
            process.StandardOutput.ReadToEnd, CancellationToken.None, TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }
}
