namespace Lepton.Agent;

/// <summary>Files that appear by rename only, so that nobody ever reads half of one.</summary>
internal static class WholeFile
{
    /// <summary>State of running processes ends with a reboot, so no task waits for the disk.</summary>
    public static void Write(string path, string text) => AtomicFile.Write(path, text, AtomicFile.Options.NoSync);

    /// <summary>
    /// Writes a small file with one write: whoever finds only its beginning finds no whole JSON. A file that is emptied first is sent to the disk when it
    /// is closed, which costs more than all the rest. One that cannot be written over, whatever a task did to it, is made anew.
    /// </summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public static void WriteNew(string path, byte[] text)
    {
        if (NativeProcesses.Create(path, text) is >= 0 and var fd)
        {
            Native.Close(fd);
            return;
        }

        File.Delete(path);
        File.WriteAllBytes(path, text);       // says what is wrong
    }

    /// <summary>The first line of a file that is written with one write; null while it is not there or not ended by its newline.</summary>
    public static string? Line(string path)
    {
        try
        {
            var text = File.ReadAllText(path);
            var end = text.IndexOf('\n', StringComparison.Ordinal);
            return end < 0 ? null : text[..end];
        }
        catch (Exception absent) when (absent is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
