using System.Collections.Immutable;

namespace Lepton.Specs;

/// <summary>The spec that a file of another system became, or the errors that prevent one.</summary>
/// <param name="Yaml">A spec that the reader accepts, with the notes as comments. Null if there are errors.</param>
/// <param name="Notes">What was changed or not carried over, in the order of the file.</param>
/// <param name="Errors">Why the file gives no spec.</param>
public sealed record Conversion(string? Yaml, ImmutableArray<ConversionNote> Notes, ImmutableArray<SpecError> Errors);
