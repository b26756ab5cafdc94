using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What an environment is built from.</summary>
[GenerateSerializer, Alias("SetupKind")]
public enum SetupKind
{
    /// <summary>The first known file among the task's files. The server decides this at the submit.</summary>
    Auto,
    UvLock,
    Requirements,
    Conda,
    Script,
}

/// <summary>The environment of a task. A node builds it once for each team and content.</summary>
/// <param name="File">A path among the task's files; null: the spec holds the script, or names nothing.</param>
[GenerateSerializer, Immutable, Alias("TaskSetup")]
public sealed record TaskSetup([property: Id(0)] SetupKind Kind, [property: Id(1)] string? File)
{
    /// <summary>The files that <see cref="SetupKind.Auto"/> looks for, in this order.</summary>
    internal static readonly ImmutableArray<string> KnownFiles =
        ["uv.lock", "requirements.txt", "environment.yml", "environment.yaml", "setup.sh"];

    [Id(2)] public string? Script { get; init; }

    /// <summary>The Python version; null: the project's or the node's.</summary>
    [Id(3)] public string? Python { get; init; }

    /// <summary>Further files and folders whose change makes a new environment.</summary>
    [Id(4)] public ImmutableArray<string> KeyFiles { get; init; } = [];

    [Id(5)] public TimeSpan TimeLimit { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Names the environment by a hash of team, image and content. The server sets it at the submit.</summary>
    [Id(6)] public string Key { get; init; } = "";

    /// <summary>The project keeps its packages below <c>src</c>, which then comes on the PYTHONPATH.</summary>
    [Id(7)] public bool HasSourceFolder { get; init; }

    /// <summary>The script calls pip, so it runs in a new virtual environment.</summary>
    [Id(8)] public bool UsesPip { get; init; }

    /// <summary>The extras of the project that <c>uv sync</c> installs.</summary>
    [Id(540)] internal ImmutableArray<string> Extras { get; init; } = [];

    /// <summary>Conda must choose CUDA builds, although the build itself holds no GPU.</summary>
    [Id(541)] internal bool NeedsCuda { get; init; }

    /// <summary>A script without an interpreter line also stops at a command that fails within a pipeline.</summary>
    [Id(2000)] internal bool ChecksPipes { get; init; }

    /// <summary>What a file is, by its name; null: none that an environment is built from.</summary>
    internal static SetupKind? KindOf(string file) => file[(file.LastIndexOf('/') + 1)..].ToUpperInvariant() switch
    {
        "UV.LOCK" => SetupKind.UvLock,
        var name => name[Math.Max(0, name.LastIndexOf('.'))..] switch
        {
            ".TXT" or ".IN" => SetupKind.Requirements,
            ".YML" or ".YAML" => SetupKind.Conda,
            ".SH" or ".BASH" => SetupKind.Script,
            _ => null,
        },
    };
}
