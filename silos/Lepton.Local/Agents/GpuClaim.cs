using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Lepton.Local.Agents;

/// <summary>
/// Keeps two local fleets from offering the same GPUs. The claim is the name of an abstract socket, which holds for all
/// users of the machine and ends with the process. Nothing listens on it.
/// </summary>
internal static class GpuClaim
{
    public const string OfMachine = "lepton-local-gpus";

    /// <summary>Whether an agent would find a library of the NVIDIA driver to ask.</summary>
    public static bool HasDriver()
    {
        if (Environment.GetEnvironmentVariable("LEPTON_NVML_LIBRARY") is { Length: > 0 }) return true;
        if (!NativeLibrary.TryLoad("libnvidia-ml.so.1", out var library)) return false;
        NativeLibrary.Free(library);
        return true;
    }

    /// <returns>The claim, which lasts until it is disposed; null if another fleet has it.</returns>
    public static IDisposable? TryTake(string name)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint("\0" + name));
            return socket;
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket.Dispose();
            return null;
        }
    }
}
