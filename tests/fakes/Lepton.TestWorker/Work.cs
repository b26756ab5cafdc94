using System.Diagnostics;
using System.Globalization;
using Lepton.Client;

namespace Lepton.TestWorker;

public sealed record Fitted(double Rate, int FirstEpoch, int Attempt);

/// <summary>Methods for each feature of a run.</summary>
public sealed class Work
{
    public Echoed<T> Echo<T>(T value) => new(value, Dump.Of(value));

    public int Add(int one, int other) => one + other;

    public async ValueTask<int> Length(string text)
    {
        await Task.Yield();
        return text.Length;
    }

    public Task<int> Throw(string message) =>
        throw new InvalidOperationException(message, new FileNotFoundException("model.onnx is missing"));

    public Shapes.Animal Derived() => new Shapes.Dog("rex", 4);

    public string Place(LeptonContext task) => $"{task.Rank} of {task.GangSize}, {task.Gpus.Count} GPUs";

    public string? Trace() => Activity.Current?.TraceId.ToString();

    public double Parse(string text) => double.Parse(text, CultureInfo.CurrentCulture);

    public int LeaveThread()
    {
        new Thread(() => Thread.Sleep(Timeout.Infinite)).Start();
        return 1;
    }

    public Task Forever(CancellationToken stop) => Task.Delay(Timeout.Infinite, stop);

    /// <summary>The loss is lowest at a rate of 0.3. A negative rate throws, and one above 1 diverges.</summary>
    public Fitted Fit(double rate)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(rate);
        LeptonContext.Current.Report("loss", 9, step: 1);
        LeptonContext.Current.Report("loss", rate > 1 ? double.NaN : Math.Abs(rate - 0.3), step: 2);
        return new(rate, 0, LeptonContext.Current.Attempt);
    }

    /// <summary>Without a checkpoint, it reaches epoch 7, and saves only when it is stopped.</summary>
    public async Task<Fitted> Resume(LeptonContext task)
    {
        var file = Path.Combine(task.CheckpointFolder, "epoch");
        var epoch = File.Exists(file) ? int.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture) : 0;
        if (epoch > 0) return new(0, epoch, task.Attempt);
        Console.WriteLine("epoch 7");
        await Forever(task.CancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        File.WriteAllText(file, "7");
        throw new OperationCanceledException(task.CancellationToken);
    }
}

/// <summary>A value that has come back, and what the worker has seen of it.</summary>
public sealed record Echoed<T>(T Value, string Seen);
