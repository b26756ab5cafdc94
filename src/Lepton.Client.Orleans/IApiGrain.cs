using System.ComponentModel;
using Orleans;
using Orleans.Runtime;

namespace Lepton.Client.Wire;

/// <summary>
/// All that <see cref="OrleansLepton"/> knows of a silo. It runs a request through the pipeline of the REST API, and so
/// judges it by the key in its headers. Programs use <see cref="ILepton"/> instead.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
[Alias("Lepton.IApiGrain"), GrainInterfaceType("Lepton.IApiGrain")]
public interface IApiGrain : IGrainWithIntegerKey
{
    /// <summary>The name of the grain's type.</summary>
    const string Type = "lepton.api";

    /// <returns>Null: the answer to this read is too large for a message. Ask for it over HTTP.</returns>
    [Alias("Send"), ResponseTimeout("00:01:00")]
    Task<ApiAnswer?> Send(ApiRequest request);
}

/// <summary>A request to the REST API.</summary>
/// <param name="Target">Its path and query, such as <c>/api/v1/jobs?limit=10</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
[GenerateSerializer, Immutable, Alias("Lepton.ApiRequest")]
public sealed record ApiRequest(
    [property: Id(0)] string Method,
    [property: Id(1)] string Target,
    [property: Id(2)] KeyValuePair<string, string>[] Headers,
    [property: Id(3)] byte[] Body);

/// <summary>An answer of the REST API.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
[GenerateSerializer, Immutable, Alias("Lepton.ApiAnswer")]
public sealed record ApiAnswer(
    [property: Id(0)] int Status,
    [property: Id(1)] KeyValuePair<string, string>[] Headers,
    [property: Id(2)] byte[] Body);
