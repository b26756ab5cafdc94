using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>What a machine refuses, as the API says it.</summary>
public static class RefusalCodes
{
    /// <summary>One of <see cref="ProblemCodes"/>.</summary>
    public static string Problem(this RefusalCode code) => code switch
    {
        RefusalCode.NotFound => ProblemCodes.NotFound,
        RefusalCode.Conflict => ProblemCodes.Conflict,
        RefusalCode.Invalid => ProblemCodes.InvalidSpec,
        RefusalCode.NeverFits => ProblemCodes.NeverFits,
        RefusalCode.AlreadyEnded => ProblemCodes.AlreadyEnded,
        RefusalCode.LimitReached => ProblemCodes.LimitReached,
        RefusalCode.StoreUnavailable => ProblemCodes.StoreUnavailable,
        RefusalCode.RegionUnreachable => ProblemCodes.RegionUnreachable,
        RefusalCode.NotReady or RefusalCode.StillRunning or RefusalCode.DoesNotFit => ProblemCodes.Busy,
        RefusalCode.NotOwner => ProblemCodes.Conflict,
        RefusalCode.NotAllowed => ProblemCodes.NotAllowed,
        _ => ProblemCodes.Internal,
    };
}
