namespace Lepton.Local.Sample;

/// <summary>Shell commands that fetch an output of the sample. They work before <c>lepton</c> is installed.</summary>
internal static class FetchCommands
{
    /// <summary>The API accepts a unique prefix of a job's key. With this length the command fits 80 columns.</summary>
    private const int KeyPrefixLength = 8;

    /// <summary>Downloads an output from a fleet that keeps running.</summary>
    public static string FromFleet(Uri server, string task, string output)
    {
        var job = task.Substring(task.IndexOf('.', StringComparison.Ordinal) + 1, KeyPrefixLength);
        var index = task[(task.LastIndexOf('/') + 1)..];
        return $"curl -fO {server}api/v1/tasks/{job}/{index}/outputs/{output}";
    }

    /// <summary>Copies an output that was saved because the fleet stops with the sample.</summary>
    public static string FromFile(string path) => $"cp {Quoted(path)} .";

    public static string Quoted(string word) =>
        word.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '.' or '_' or '-')
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
