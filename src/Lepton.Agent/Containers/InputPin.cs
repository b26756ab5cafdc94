using Lepton.Linux;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Containers;

/// <summary>Gives an open file or folder a second path that only root can change, for one container to mount.</summary>
/// <remarks>
/// Pins lie outside the state folder, where no cleanup can descend into a user's data. Each is in a tmpfs of its own,
/// so an engine that does not see the agent's mounts fails, instead of mounting an empty placeholder.
/// </remarks>
internal static class InputPin
{
    private const string Root = "/run/lepton-inputs";

    /// <summary>Returns the path, or null if the agent may not mount.</summary>
    public static string? Make(string container, SafeFileHandle held)
    {
        var folder = Path.Combine(Root, container);
        var pin = Path.Combine(folder, "input");
        try
        {
            Remove(container);
            Directory.CreateDirectory(folder);
            if (MountCalls.MountTmpfs("lepton", folder, "mode=700,size=4096"))
            {
                if (FileCalls.StateOf(held)?.Kind == FileKind.Folder) Directory.CreateDirectory(pin);
                else File.WriteAllText(pin, "");
                if (MountCalls.BindTree(FileCalls.PathOf(held), pin)) return pin;
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The folder is read-only where the agent itself runs in a container.
        }

        Remove(container);
        return null;
    }

    public static void Remove(string container)
    {
        var folder = Path.Combine(Root, container);
        if (!Directory.Exists(folder)) return;
        MountCalls.Remove(folder);
        try
        {
            Directory.Delete(folder);
        }
        catch (Exception stays) when (stays is IOException or UnauthorizedAccessException)
        {
            // The folder goes with the next boot.
        }
    }
}
