namespace Lepton.Folders.Packing;

/// <summary>The calls with which a folder is walked and read. Paths are bytes, and a slash parts their steps.</summary>
internal interface IDisk
{
    static IDisk OfThisSystem => OperatingSystem.IsLinux() ? new LinuxDisk() : new ManagedDisk();

    /// <summary>The names in a folder; null, with the reason, if it cannot be read.</summary>
    List<byte[]>? Names(byte[] folder, out string why);

    /// <summary>What a path names, without opening it; null if there is nothing.</summary>
    /// <param name="path">The path.</param>
    /// <param name="follow">False if a link stands for itself.</param>
    IHeldFile? Hold(byte[] path, bool follow);
}
