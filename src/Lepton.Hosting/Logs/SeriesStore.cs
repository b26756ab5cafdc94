using Lepton.Contracts;

namespace Lepton.Hosting;

/// <summary>What attempts have reported, as text beside their logs: retention and backups are the same.</summary>
/// <remarks>Curves are read whole for each request, so they have a lower limit.</remarks>
public sealed class SeriesStore(LogOptions options)
{
    public ILogStore Files { get; } = new FileLogStore(options.Short, ".series");
}
