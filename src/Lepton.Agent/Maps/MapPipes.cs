using Lepton.Agent.Attempts;
using Lepton.Agent.Keeping;

namespace Lepton.Agent.Maps;

/// <summary>The two named pipes between the agent and a worker's program.</summary>
/// <remarks>Their folder stays the agent's, so the task cannot replace them.</remarks>
internal sealed class MapPipes(string folder)
{
    private const string RequestsVariable = "LEPTON_MAP_REQUESTS", AnswersVariable = "LEPTON_MAP_ANSWERS";
    private const UnixFileMode ForAll = (UnixFileMode)0b110_110_110, Readable = (UnixFileMode)0b111_101_101;

    public string Folder => folder;

    private string Requests => Path.Combine(folder, "requests");

    private string Answers => Path.Combine(folder, "answers");

    /// <summary>Makes a command read requests from its standard input, and answer on its standard output.</summary>
    public static List<string> AsStdio(IEnumerable<string> command) =>
        ["/bin/sh", "-c", $"exec \"$@\" <\"${RequestsVariable}\" >\"${AnswersVariable}\"", "sh", .. command];

    public static void MakeReadable(string folder) => SetMode(Directory.CreateDirectory(folder).FullName, Readable);

    public void Make(IDictionary<string, string> variables)
    {
        MakeReadable(folder);
        foreach (var (variable, path) in new[] { (RequestsVariable, Requests), (AnswersVariable, Answers) })
        {
            if (!LogPipe.MakeNamedPipe(path))
            {
                throw new PreparationException("The agent's file system has no named pipes.") { IsNodeFault = true };
            }

            SetMode(variables[variable] = path, ForAll);
        }
    }

    /// <summary>Returns when the program has opened its end, which says that it is ready.</summary>
    public FileStream OpenRequests() => Open(Requests, FileAccess.Write);

    public FileStream OpenAnswers() => Open(Answers, FileAccess.Read);

    /// <summary>Opens both ends of each pipe for a moment, so that nobody waits for a program that has ended.</summary>
    public void Unblock()
    {
        Open(Requests, FileAccess.ReadWrite).Dispose();
        Open(Answers, FileAccess.ReadWrite).Dispose();
    }

    /// <summary>Closes the requests, and says whether what was first written to them is still unread.</summary>
    public bool IsUnread(FileStream requests, ReadOnlySpan<byte> start)
    {
        using var pipe = Open(Requests, FileAccess.Read);
        requests.Dispose();
        var left = new byte[start.Length];
        return start.SequenceEqual(left.AsSpan(0, pipe.ReadAtLeast(left, left.Length, throwOnEndOfStream: false)));
    }

    private static FileStream Open(string path, FileAccess access) =>
        new(path, FileMode.Open, access, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);

    private static void SetMode(string path, UnixFileMode mode)
    {
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(path, mode);
    }
}
