using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Environments;

/// <summary>Names an environment by all that decides its content. Code and secret values do not count.</summary>
internal static partial class SetupKey
{
    /// <summary>The task's set-up with its file and its key.</summary>
    /// <exception cref="LeptonException">A file that the set-up needs is not among the task's files.</exception>
    public static TaskSetup Of(TaskTemplate task, TenantId team, FileListing files)
    {
        var setup = Checked(task.Setup!.Kind == SetupKind.Auto ? Found(task.Setup, files) : task.Setup, files);
        var inputs = new SetupInputs(files);
        var script = setup.Kind == SetupKind.Script ? setup.Script ?? files.TextOf(setup.File!) : "";
        if (setup.Script is not null) inputs.AddScript(script);
        var settings = setup.Kind == SetupKind.Requirements || Uv().IsMatch(script) ? SetupInputs.UvSettings : [];
        var named = task.Env.Where(variable => PathVariable().IsMatch(variable.Key))
            .SelectMany(variable => variable.Value.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries));
        foreach (var path in setup.KeyFiles.Prepend(setup.File).Concat(settings).Concat(named).OfType<string>())
        {
            inputs.Add(FileListing.Join("", path));
        }

        var variables = task.Env.Where(variable => InstallerVariable().IsMatch(variable.Key)
            || inputs.Texts.Exists(text => Reads(text, variable.Key))).ToList();
        if (variables.Find(variable => Placeholder().IsMatch(variable.Value)) is { Key: { } name })
        {
            throw Invalid(
                $"the build would read {name}, which differs from task to task.",
                "All tasks of a group share one environment: make a group for each value.");
        }

        setup = setup with
        {
            NeedsCuda = (setup.Kind == SetupKind.Conda || Conda().IsMatch(script))
                && task.Demand.DeviceAsks().Any(ask => ask.Kind == DeviceKind.Gpu),
        };
        string?[] parts =
        [
            team.Value, task.Image, setup.Kind.ToString(), setup.File, setup.Script, setup.Python,
            .. inputs.Hashes.Concat(variables).SelectMany(pair => new[] { pair.Key, pair.Value }),
            .. Options(task, setup),
        ];
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts)));
        var sources = FileListing.Join(FileListing.FolderOf(setup.File ?? ""), "src")!;
        return setup with
        {
            Key = Convert.ToHexStringLower(hash.AsSpan(0, 12)),
            HasSourceFolder = setup.Kind == SetupKind.UvLock && files.At(sources).Any(),
            UsesPip = Pip().IsMatch(script),
        };
    }

    private static TaskSetup Found(TaskSetup auto, FileListing files) =>
        TaskSetup.KnownFiles.FirstOrDefault(files.HasFile) is { } file
            ? auto with { Kind = TaskSetup.KindOf(file)!.Value, File = file }
            : throw Invalid(
                $"the task's files have none of {string.Join(", ", TaskSetup.KnownFiles)}.",
                files.HasFile("pyproject.toml") ? "Run `uv lock` first." : "List your packages in requirements.txt.");

    private static TaskSetup Checked(TaskSetup setup, FileListing files)
    {
        if (setup is { Extras.IsDefaultOrEmpty: false, Kind: not SetupKind.UvLock })
        {
            throw Invalid(
                $"extras need a uv.lock, and the environment is built from {setup.File ?? "a script"}.",
                "Name the extras there, as in .[cu128].");
        }

        var project = setup.Kind == SetupKind.UvLock
            ? FileListing.Join(FileListing.FolderOf(setup.File!), "pyproject.toml")
            : null;
        var missing = new[] { setup.File, project }.OfType<string>().Where(file => !files.HasFile(file))
            .Concat(setup.KeyFiles.Where(key => !files.At(FileListing.Join("", key)!).Any()));
        if (missing.FirstOrDefault() is { } name)
        {
            throw Invalid($"{name} is not among the task's files.", "Check its path, and that it is not ignored.");
        }

        var script = setup is { Kind: SetupKind.Script, File: { } path } ? files.TextOf(path) : "";
        return script.Contains("\r\n", StringComparison.Ordinal)
            ? throw Invalid($"{setup.File} has Windows line ends, which bash cannot read.", "Save it with LF.")
            : setup;
    }

    /// <summary>An option that a task does not use adds nothing, so its environments stay valid.</summary>
    private static IEnumerable<string> Options(TaskTemplate task, TaskSetup setup)
    {
        if (setup.NeedsCuda) yield return "cuda";
        foreach (var extra in setup.Extras.OrEmpty().Order(StringComparer.Ordinal)) yield return $"extra {extra}";
        foreach (var (variable, secret) in task.Secrets?.Where(pair => InstallerVariable().IsMatch(pair.Key)) ?? [])
        {
            yield return $"secret {variable} {secret}";
        }

        // Versions before 0.4.0 ignored some of pip's settings, so what they have built may come from another index.
        if (setup.Kind == SetupKind.Requirements) yield return "pip.conf";
    }

    private static bool Reads(string text, string variable) =>
        text.Contains($"${variable}", StringComparison.Ordinal)
        || text.Contains($"${{{variable}", StringComparison.Ordinal);

    private static LeptonException Invalid(string what, string hint) =>
        LeptonException.Of(ProblemCodes.InvalidSpec, $"setup: {what}", hint);

    [GeneratedRegex("^(UV|PIP|CONDA|MAMBA)_")]
    private static partial Regex InstallerVariable();

    [GeneratedRegex("^(UV|PIP)_(FIND_LINKS|(BUILD_)?CONSTRAINT|OVERRIDE|CONFIG_FILE)$")]
    private static partial Regex PathVariable();

    [GeneratedRegex(@"\buv\b")]
    private static partial Regex Uv();

    [GeneratedRegex(@"\b(conda|(micro)?mamba|pixi)\b")]
    private static partial Regex Conda();

    [GeneratedRegex(@"(?<!\$)\$\{")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"\bpip3?\b")]
    private static partial Regex Pip();
}
