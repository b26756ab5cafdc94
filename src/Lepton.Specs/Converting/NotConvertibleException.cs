namespace Lepton.Specs;

/// <summary>Ends a conversion for which no spec would be right.</summary>
internal sealed class NotConvertibleException(int line, string message, string? hint = null) : Exception(message)
{
    public SpecError Error { get; } = new("", line, line > 0 ? 1 : 0, message, hint);
}
