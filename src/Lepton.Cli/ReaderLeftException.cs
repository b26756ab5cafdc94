namespace Lepton.Cli;

/// <summary>The program that read stdout has ended, so there is nobody to print for.</summary>
internal sealed class ReaderLeftException() : Exception("Nobody reads stdout any more.");
