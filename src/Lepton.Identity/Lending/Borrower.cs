using System.Security.Cryptography;

namespace Lepton.Identity;

/// <summary>Keeps the organisation's authority that other regions lend to this one, for as long as they do.</summary>
internal sealed class Borrower(RegionIdentity region) : IDisposable
{
    private readonly ECDiffieHellman _reader = SealedAuthority.NewReader();

    public LoanRequest Request() => new(_reader.ExportSubjectPublicKeyInfo(), region.Loans);

    /// <param name="lender">The region that has answered, as its certificate names it.</param>
    /// <exception cref="InvalidDataException">The key cannot be opened, or is not that of the organisation.</exception>
    public void Take(string lender, LoanOffer offer)
    {
        if (region.OwnsAuthority) return;
        var before = region.Loans;
        var loans = before.Where(loan => !offer.IsComplete || loan.Owner != lender || offer.Loans.Contains(loan));

        // Only a region that shows the key adds a loan.
        using var sent = offer.Key is null ? null : Open(offer.Key);
        List<Loan> next = [.. sent is null ? loans : loans.Union(offer.Loans)];
        if (sent is not null && next.Exists(loan => loan.Owner == region.Options.Name.Region))
        {
            AuthorityFiles.Write(region.Options.Folder, AuthorityFiles.Organisation, sent);
            region.FindImported();
        }
        else if (next.Count == 0)
        {
            if (before.Count > 0) region.Lent.Drop();
        }
        else if (!next.SequenceEqual(before) && (sent ?? region.Lent.Authority) is { } authority)
        {
            region.Lent.Keep(authority, next);
        }
    }

    public void Dispose() => _reader.Dispose();

    private Authority Open(SealedAuthority key) => Authority.Open(region.Papers.Now.Text.Roots[0], key.Open(_reader));
}
