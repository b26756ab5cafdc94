using System.Text.RegularExpressions;

namespace Lepton.Agent.Attempts;

/// <summary>Recognises what a tool can make again. A folder that is merely called "cache" may be a result.</summary>
/// <remarks>The launcher of workspaces has the same rules in <c>changes.py</c>, and a test holds them equal.</remarks>
internal static partial class Remakable
{
    public const string Why = "can be made again";

    /// <summary>Judges a folder by its path and by the names in it.</summary>
    public static bool IsWhole(string folder, IReadOnlyList<string> names) => OfTool().IsMatch(folder)
        || names.Contains("conda-meta")
        || (names.Contains("pyvenv.cfg") ? names.All(IsOfVenv) : names.Contains("CACHEDIR.TAG"))
        || (names.Contains("blobs") && names.Contains("snapshots") && OfHub().IsMatch(folder));

    /// <summary>People also work in the folder of a virtual environment, so only these parts are left out.</summary>
    public static bool IsOfVenv(string name) => name is "pyvenv.cfg" or "bin" or "lib" or "lib64" or "include"
        or "share" or "etc" or "man" or "CACHEDIR.TAG" or ".gitignore" or ".lock";

    /// <summary>The hidden ones appear where the working folder is the home folder, as in a container.</summary>
    [GeneratedRegex(
        """
        (^|/)( __pycache__ | node_modules | site-packages | \.(vscode|cursor)-server | \.nv/ComputeCache | \.triton
        | \.npm | \.local/share/jupyter/runtime
        | \.cache/(pip|uv|matplotlib|fontconfig|torch/(hub|kernels)|torch_extensions|huggingface/(hub|xet)) )\z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex OfTool();

    [GeneratedRegex(@"(^|/)(models|datasets)--[^/]+\z", RegexOptions.ExplicitCapture)]
    private static partial Regex OfHub();
}
