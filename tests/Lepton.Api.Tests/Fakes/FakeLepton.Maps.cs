using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Fakes;

public sealed partial class FakeLepton
{
    /// <summary>Answers each read of a map.</summary>
    public Func<MapQuery, MapPage>? MapPages { get; set; }

    /// <summary>Opens the range of a map that begins with an item.</summary>
    public Func<int, Stream>? MapRanges { get; set; }

    public Task<MapPage> ReadMapAsync(string id, MapQuery query, CancellationToken cancel = default) =>
        Task.FromResult(MapPages?.Invoke(query) ?? throw Failure ?? Missing404("map", id));

    public Task<Stream> OpenMapRangeAsync(
        string id, int first, string? stepName = null, CancellationToken cancel = default) =>
        Task.FromResult(MapRanges?.Invoke(first) ?? throw Failure ?? Missing404("map", id));
}
