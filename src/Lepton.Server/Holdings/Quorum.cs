using Lepton.Model;

namespace Lepton.Server;

/// <summary>The voters of the fleet, and what the seats say that answer.</summary>
internal sealed record Quorum(VoterList Voters, IReadOnlyDictionary<RegionId, SeatWord> Words)
{
    /// <summary>A seat that has restarted may answer, and still not vote.</summary>
    public IEnumerable<RegionId> Able => Voters.Regions.Where(voter => Words.GetValueOrDefault(voter)?.MayVote == true);

    public bool HasMajority => Able.Count() >= Voters.Majority;

    public bool HasMajorityWithout(RegionId region) => Able.Count(voter => voter != region) >= Voters.Majority;
}
