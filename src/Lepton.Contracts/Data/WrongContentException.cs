namespace Lepton.Contracts;

/// <summary>What came as an artifact has another hash: it was cut on the way, or is damaged where it lies.</summary>
public sealed class WrongContentException(string message) : IOException(message);
