using Lepton.Hosting.Tests;
using Lepton.Tests.Shared;

[assembly: AssemblyFixture(typeof(SharedPostgresEnd))]

namespace Lepton.Hosting.Tests;

/// <summary>Removes the server after the last test: the runner fails a process that takes ten seconds to end.</summary>
public sealed class SharedPostgresEnd : IAsyncDisposable
{
    public ValueTask DisposeAsync() => TestPostgres.EndShared();
}
