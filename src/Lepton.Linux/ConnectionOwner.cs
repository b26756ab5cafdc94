using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using System.Text;

namespace Lepton.Linux;

/// <summary>Whose program is at the other end of a TCP connection within this machine.</summary>
/// <remarks>Where the kernel has no <c>sock_diag</c>, it tells it in <c>/proc/net/tcp</c> and <c>tcp6</c>.</remarks>
public static partial class ConnectionOwner
{
    private const int LocalAddress = 1;
    private const int FarAddress = 2;
    private const int State = 3;
    private const int User = 7;

    /// <summary>
    /// Once a program has closed its end, the kernel names root as the owner, and what it sent can still be read.
    /// </summary>
    private const string Open = "01";

    /// <summary>The number of the user that runs this process.</summary>
    public static uint Own => EffectiveUser();

    /// <summary>The number of the user; null: the other end is closed, or on another machine.</summary>
    /// <param name="near">This end.</param>
    /// <param name="far">The other end.</param>
    public static uint? Of(IPEndPoint near, IPEndPoint far) =>
        SocketDiagnosis.UserOf(far, near) ?? Find("/proc/net/tcp", near, far) ?? Find("/proc/net/tcp6", near, far);

    /// <summary>Whether that is root, or the user of this process.</summary>
    internal static bool IsOwnOrRoot(uint? user) => user == 0 || user == Own;

    /// <summary>The same, out of the text of one such table.</summary>
    public static uint? In(string table, IPEndPoint near, IPEndPoint far)
    {
        string[] own = [Written(far, isSix: false), Written(far, isSix: true)];
        string[] other = [Written(near, isSix: false), Written(near, isSix: true)];
        foreach (var line in table.Split('\n').Skip(1))
        {
            var columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (columns.Length <= User || columns[State] != Open) continue;
            if (!own.Contains(columns[LocalAddress]) || !other.Contains(columns[FarAddress])) continue;
            var isNumber = uint.TryParse(columns[User], NumberStyles.None, CultureInfo.InvariantCulture, out var user);
            if (isNumber) return user;
        }

        return null;
    }

    /// <summary>As the kernel writes it: numbers of 32 bits in the order of this machine's bytes.</summary>
    private static string Written(IPEndPoint end, bool isSix)
    {
        var bytes = (isSix ? end.Address.MapToIPv6() : end.Address.MapToIPv4()).GetAddressBytes();
        var text = new StringBuilder();
        for (var i = 0; i < bytes.Length; i += 4)
        {
            text.Append(CultureInfo.InvariantCulture, $"{BitConverter.ToUInt32(bytes, i):X8}");
        }

        return text.Append(CultureInfo.InvariantCulture, $":{end.Port:X4}").ToString();
    }

    private static uint? Find(string file, IPEndPoint near, IPEndPoint far)
    {
        try
        {
            return In(File.ReadAllText(file), near, far);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;        // a machine without IPv6
        }
    }

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint EffectiveUser();
}
