using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>What a proxy says about a request that it passes to another region. That one never passes it on.</summary>
/// <param name="MayWait">False: the sender has replicas of its own, and would rather wait for these.</param>
/// <param name="IsDemand">The sender cannot scale up, so the receiver should.</param>
internal readonly record struct ServiceHop(bool MayWait, bool IsDemand)
{
    /// <summary>Carries the sender's key between regions on one machine, which have no certificates.</summary>
    public const string KeyHeader = "Lepton-Hop-Key";

    private const string WaitHeader = "Lepton-Hop-Wait", DemandHeader = "Lepton-Hop-Demand";
    private const string ModelHeader = "Lepton-Hop-Model";

    /// <summary>See <see cref="ServiceAddress.Model"/>.</summary>
    public string? Model { get; init; }

    public static ServiceHop Read(IHeaderDictionary headers) =>
        new(headers.ContainsKey(WaitHeader), headers.ContainsKey(DemandHeader)) { Model = headers[ModelHeader] };

    public void Write(HttpRequestMessage request)
    {
        if (Model is not null) request.Headers.TryAddWithoutValidation(ModelHeader, Model);
        if (MayWait) request.Headers.TryAddWithoutValidation(WaitHeader, "1");
        if (IsDemand) request.Headers.TryAddWithoutValidation(DemandHeader, "1");
    }
}
