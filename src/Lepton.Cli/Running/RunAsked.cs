using System.Text.Json.Nodes;
using Lepton.Cli.Maps;

namespace Lepton.Cli.Running;

/// <summary>
/// What <c>lepton run</c> was asked: a command, and the fields of its spec as they were typed. Null or empty: not
/// given.
/// </summary>
internal sealed record RunAsked(IReadOnlyList<string> Command)
{
    public string? Name { get; init; }

    public string? Gpus { get; init; }

    public string? Cpus { get; init; }

    public string? Memory { get; init; }

    public bool WholeNode { get; init; }

    /// <summary>The words of the command are arguments of the image's entry point.</summary>
    public bool AreArgs { get; init; }

    public string? Queue { get; init; }

    public int? Priority { get; init; }

    public string? TimeLimit { get; init; }

    public string? Steps { get; init; }

    /// <summary>The values of <see cref="ResumeOptions"/>.</summary>
    public IReadOnlyList<(string Field, string Text)> Resuming { get; init; } = [];

    public string? Optimize { get; init; }

    public string? Image { get; init; }

    public string? Workdir { get; init; }

    public IReadOnlyList<string> Regions { get; init; } = [];

    public IReadOnlyList<string> Labels { get; init; } = [];

    public IReadOnlyList<string> Env { get; init; } = [];

    /// <summary>Variables that come from secrets, as <c>NAME=SECRET</c>.</summary>
    public IReadOnlyList<string> Secrets { get; init; } = [];

    /// <summary>Objects and prefixes as <c>NAME=URI</c>.</summary>
    public IReadOnlyList<string> Inputs { get; init; } = [];

    public IReadOnlyList<string> Outputs { get; init; } = [];

    /// <summary>A folder that travels along.</summary>
    public string? Files { get; init; }

    /// <summary>Nothing travels along, whatever the command names.</summary>
    public bool NoFiles { get; init; }

    /// <summary>So many equal tasks, each by itself.</summary>
    public int? Array { get; init; }

    /// <summary>So many members that start together.</summary>
    public int? Gang { get; init; }

    /// <summary>The file that the environment is built from, or <c>auto</c>.</summary>
    public string? Setup { get; init; }

    /// <summary>Axes as <c>NAME=A,B</c>.</summary>
    public IReadOnlyList<string> Grid { get; init; } = [];

    /// <summary>Ids of the jobs that must succeed first.</summary>
    public IReadOnlyList<string> After { get; init; } = [];

    /// <summary>The field <c>map</c> of the step whose workers run the command.</summary>
    public JsonObject? Map { get; init; }

    /// <summary>The local file that the map names as an artifact.</summary>
    public ItemUpload? Items { get; init; }

    /// <summary>The map's table is a local folder or pattern, so it travels among the task's files.</summary>
    public bool HasTableFiles { get; init; }
}
