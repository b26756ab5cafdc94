using System.Text.RegularExpressions;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>The table of <c>setup</c>.</summary>
internal static partial class SetupFields
{
    private const string Example = "For example requirements.txt, or {script: pip install numpy}.";

    private static readonly TextShape File = new("a file", SpecLimits.ShortChars, CheckFile) { Normalize = Plain };
    private static readonly TextShape KeyFile = new("a path", SpecLimits.ShortChars, CheckPath) { Normalize = Plain };
    private static readonly TextShape Extra = new("an extra", SpecLimits.NameChars, CheckExtra);

    private static readonly TextShape Python = new("a Python version", SpecLimits.NameChars, CheckPython)
    {
        AnyScalar = true,
    };

    public static readonly ObjectShape<SetupDocument> Shape = new ObjectShape<SetupDocument>(() => new())
    {
        Short = new(Short, ["string"], Example),
    }
        .Field("file", File, d => d.File, (d, v) => d with { File = v },
            "`uv.lock`, a requirements file, a conda environment file or a shell script among the task's files. `auto` "
            + "takes the first that is there.")
        .Field("script", Rules.Script, d => d.Script, (d, v) => d with { Script = v },
            "In place of a file: lines for `bash -e` that fill the folder `LEPTON_ENV_DIR`.")
        .Field("python", Python, d => d.Python, (d, v) => d with { Python = v }, "The Python version, such as 3.12.")
        .Field(
            "extras",
            new ListShape<string>(Extra, 0, 100, "extras") { Unique = true, Single = ListShape<string>.One },
            d => d.Extras,
            (d, v) => d with { Extras = v },
            "The extras to install from a `uv.lock`, as by `uv sync --extra`.")
        .Field(
            "key",
            new ListShape<string>(KeyFile, 0, 100, "paths") { Unique = true, Single = ListShape<string>.One },
            d => d.Key,
            (d, v) => d with { Key = v },
            "Further files and folders whose change makes a new environment.")
        .Field("timeLimit", Rules.DisconnectFor, d => d.TimeLimit, (d, v) => d with { TimeLimit = v },
            "A build that takes longer has failed. Default 1h.");

    /// <summary>One word is a file, and anything longer is a script.</summary>
    private static SpecNode? Short(SpecNode node) => node.Kind == NodeKind.Text
        ? ShortForm.MapOf(node, (node.Text.Any(char.IsWhiteSpace) ? "script" : "file", node))
        : null;

    private static string Plain(string path, Scope scope) =>
        string.Join('/', path.Split('/').Where(part => part is not ("" or "."))) is { Length: > 0 } plain ? plain : ".";

    private static TextProblem? CheckFile(string path, Scope scope) =>
        CheckPath(path, scope) ?? (path == SetupDocument.Auto || TaskSetup.KindOf(path) is not null
            ? null
            : new TextProblem(
                "is no file that an environment is built from.",
                "Use auto, uv.lock, or a file that ends in .txt, .yml or .sh. For a pyproject.toml, run uv lock."));

    private static TextProblem? CheckPath(string path, Scope scope) =>
        path[0] == '/' || path.Contains('\\', StringComparison.Ordinal) || path.Split('/').Contains("..")
            ? new TextProblem("is not a path within the task's files.", "For example requirements.txt.")
            : null;

    private static TextProblem? CheckPython(string version, Scope scope) =>
        Version().IsMatch(version) ? null : new TextProblem("is not a Python version like 3.12.");

    private static TextProblem? CheckExtra(string name, Scope scope) =>
        ExtraName().IsMatch(name) ? null : new TextProblem("is not the name of an extra.", "For example [cu128, dev].");

    [GeneratedRegex(@"\A[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?\z")]
    private static partial Regex ExtraName();

    [GeneratedRegex(@"\A3\.[0-9]{1,2}(\.[0-9]{1,3})?t?\z")]
    private static partial Regex Version();
}
