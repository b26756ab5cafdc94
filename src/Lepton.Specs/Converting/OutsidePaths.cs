using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Finds the paths of a script that lie outside of its working folder.</summary>
internal static partial class OutsidePaths
{
    /// <summary>More notes of this kind would bury the others.</summary>
    public const int MostNotes = 5;

    /// <summary>Leaves out devices and programs, which every machine has, and the patterns of awk and sed.</summary>
    [GeneratedRegex(
        """(?<=(?:^|[\s=<>(]|:-)["']?)(?=[/~$.])(?<!\b(?:awk|sed|grep)\b[^\n|;>]{0,80})"""
        + @"(?:/(?!(?:dev|proc|sys|(?:usr/)?s?bin)\b)[A-Za-z_.]|\.\./|(?<home>(?<!=)~(?![\w=.])|\$HOME\b|\$\{HOME\})"
        + @"|\$TMPDIR\b|\$\{TMPDIR\})[\w./-]*")]
    public static partial Regex Path();
}
