using Orleans;

namespace Lepton.Model;

/// <summary>How many requests a replica or a revision has had, and how many of them failed.</summary>
[GenerateSerializer, Immutable, Alias("ErrorRate")]
internal readonly record struct ErrorRate([property: Id(0)] long Requests, [property: Id(1)] long Errors)
{
    /// <summary>Fewer errors than this prove nothing.</summary>
    public const int LeastErrors = 5;

    public double Share => Requests == 0 ? 0 : (double)Errors / Requests;

    private double LogLikelihood => Errors == 0 || Errors == Requests
        ? 0
        : (Errors * Math.Log(Share)) + ((Requests - Errors) * Math.Log(1 - Share));

    public static ErrorRate operator +(ErrorRate one, ErrorRate other) =>
        new(one.Requests + other.Requests, one.Errors + other.Errors);

    public static ErrorRate operator -(ErrorRate one, ErrorRate other) =>
        new(one.Requests - other.Requests, one.Errors - other.Errors);

    /// <summary>Whether this rate is higher than another by a margin, and not by chance. This is a G-test.</summary>
    /// <param name="evidence">The least log-likelihood ratio. Chance reaches it less often than e^-evidence.</param>
    public bool Exceeds(ErrorRate other, double margin, double evidence) =>
        Errors >= LeastErrors && Share > other.Share + margin
        && LogLikelihood + other.LogLikelihood - (this + other).LogLikelihood >= evidence;

    public override string ToString() => FormattableString.Invariant($"{Errors} of {Requests}");
}
