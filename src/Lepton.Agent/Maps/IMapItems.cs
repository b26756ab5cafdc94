using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>The items of a map by their index. One thread reads them.</summary>
internal interface IMapItems : IDisposable
{
    ItemCount Count { get; }

    bool IsLoaded(int index) => true;

    /// <summary>Loads the part that holds an item, and may unload others.</summary>
    Task Load(int index, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>The item as JSON.</summary>
    /// <exception cref="InvalidDataException">No worker can read it.</exception>
    byte[] Read(int index);
}
