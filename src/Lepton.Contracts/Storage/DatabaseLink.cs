namespace Lepton.Contracts;

/// <summary>What a region reports of the connection to its database.</summary>
/// <param name="IsUnverified">The database is on another machine, and its certificate is not checked.</param>
internal sealed record DatabaseLink(bool IsUnverified);
