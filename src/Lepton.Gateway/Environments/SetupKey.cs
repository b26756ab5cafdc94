using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Gateway.Environments;

/// <summary>Names an environment by all that decides its content. Code and secrets are no part of that.</summary>
internal static partial class SetupKey
{
    /// <summary>The task's set-up with its file and its key.</summary>
    /// <exception cref="LeptonException">A file that the set-up needs is not among the task's files.</exception>
    public static TaskSetup Of(TaskTemplate task, TenantId team, FileListing files)
    {
        var setup = Checked(task.Setup!.Kind == SetupKind.Auto ? Found(task.Setup, files) : task.Setup, files);
        var inputs = new SetupInputs(files);
        if (setup.Script is { } script) inputs.AddScript(script);
        foreach (var path in setup.KeyFiles.Prepend(setup.File).Append(Config(setup, files)).OfType<string>())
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

        string?[] parts =
        [
            team.Value, task.Image, setup.Kind.ToString(), setup.File, setup.Script, setup.Python,
            .. inputs.Hashes.Concat(variables).SelectMany(pair => new[] { pair.Key, pair.Value }),
        ];
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts)));
        var sources = FileListing.Join(FileListing.FolderOf(setup.File ?? ""), "src")!;
        return setup with
        {
            Key = Convert.ToHexStringLower(hash.AsSpan(0, 12)),
            HasSourceFolder = setup.Kind == SetupKind.UvLock && files.At(sources).Any(),
            UsesPip = setup.Kind == SetupKind.Script && Pip().IsMatch(setup.Script ?? files.TextOf(setup.File!)),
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

    private static string? Config(TaskSetup setup, FileListing files) =>
        setup.Kind == SetupKind.Requirements && files.HasFile("uv.toml") ? "uv.toml" : null;

    private static bool Reads(string text, string variable) =>
        text.Contains($"${variable}", StringComparison.Ordinal)
        || text.Contains($"${{{variable}", StringComparison.Ordinal);

    private static LeptonException Invalid(string what, string hint) =>
        LeptonException.Of(ProblemCodes.InvalidSpec, $"setup: {what}", hint);

    [GeneratedRegex("^(UV|PIP|CONDA|MAMBA)_")]
    private static partial Regex InstallerVariable();

    [GeneratedRegex(@"(?<!\$)\$\{")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"\bpip3?\b")]
    private static partial Regex Pip();
}
