using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Tests.Kit;

/// <summary>What was logged.</summary>
internal sealed class Said : ILogger
{
    public ConcurrentQueue<string> Lines { get; } = [];

    /// <summary>Runs on the thread that logs.</summary>
    public Action<string>? Hears { get; set; }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        var line = formatter(state, exception);
        Lines.Enqueue(line);
        Hears?.Invoke(line);
    }
}
