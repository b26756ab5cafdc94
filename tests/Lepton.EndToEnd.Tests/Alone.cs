namespace Lepton.EndToEnd.Tests;

/// <summary>Tests that run when all others are over: they leave a small machine no time for another fleet.</summary>
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone;
