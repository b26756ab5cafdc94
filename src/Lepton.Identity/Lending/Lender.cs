namespace Lepton.Identity;

/// <summary>Decides which regions get the organisation's authority from this one.</summary>
/// <remarks>
/// All buddies of the region file get it. Any of them may become the buddy in an outage, and a key cannot be taken
/// back, so lending it to one at a time would protect nothing and leave a gap after each change.
/// </remarks>
internal static class Lender
{
    /// <exception cref="IdentityRefusedException">A node or a witness asks.</exception>
    /// <exception cref="InvalidDataException">The request has no usable public key.</exception>
    public static LoanOffer Offer(
        RegionIdentity region, MachineName asker, LoanRequest request, IReadOnlyList<JobHolder> holders)
    {
        if (asker.Role != MachineRole.Region)
        {
            throw new IdentityRefusedException(
                $"{asker} is a {asker.Role.ToString().ToLowerInvariant()}: it never gets the authority.",
                "Only the buddies of a region do.");
        }

        region.FindImported();
        var self = region.Options.Name.Region;
        if (region.Organisation is not { } authority || region.Fleet.Now.Find(asker.Region) is not { SeatOnly: false })
        {
            return new LoanOffer([], IsComplete: false, Key: null);
        }

        var loans = LoansFor(asker.Region, region, holders).Distinct().ToList();
        return new LoanOffer(
            loans,
            IsComplete: region.OwnsAuthority && holders.Any(jobs => jobs.Home == self && jobs.Holder == self),
            loans.Except(request.Has).Any() ? SealedAuthority.For(request.Reader, authority.ExportKey()) : null);
    }

    private static IEnumerable<Loan> LoansFor(string asker, RegionIdentity region, IReadOnlyList<JobHolder> holders)
    {
        var self = region.Options.Name.Region;
        bool IsBuddyOf(string home) => holders.Any(jobs => jobs.Home == home && jobs.Buddies.Contains(asker));
        if (region.OwnsAuthority && IsBuddyOf(self)) yield return new Loan(self, self);
        foreach (var loan in region.Loans)
        {
            // The owner, or another of its buddies, may have been built anew.
            if (asker == loan.Owner || IsBuddyOf(loan.Owner)) yield return new Loan(loan.Owner, loan.Owner);

            // A stand-in has taken the owner's place, and may be lost in its turn.
            var standsIn = holders.Any(jobs => jobs.Home == loan.Home && jobs.Holder == self);
            if (standsIn && IsBuddyOf(self)) yield return loan with { Home = self };
        }
    }
}
