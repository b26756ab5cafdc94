using Lepton.Linux;

namespace Lepton.Folders.Packing;

/// <summary>A file, folder or link that an <see cref="IDisk"/> has found.</summary>
internal interface IHeldFile : IDisposable
{
    /// <summary>Its state now; null if the file system does not tell.</summary>
    FileState? State { get; }

    /// <summary>A path under which this process can open it.</summary>
    string Path { get; }

    /// <summary>Its absolute path without links, with slashes.</summary>
    string Place { get; }

    /// <summary>What a link says, with slashes. An absolute target begins with one.</summary>
    string Target { get; }

    Stream Open();
}
