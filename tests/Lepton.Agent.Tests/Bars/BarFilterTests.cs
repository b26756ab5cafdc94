using System.Text;
using Lepton.Agent.Bars;

namespace Lepton.Agent.Tests.Bars;

public sealed class BarFilterTests : IDisposable
{
    private const string Up = "\u001b[A";

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-bars-").FullName;
    private readonly List<byte> _log = [];
    private readonly BarFilter _filter;
    private TimeSpan _now;

    public BarFilterTests() => _filter = new(_folder, () => _now);

    private (long Step, long Total) Progress =>
        BarProgress.Parse(File.ReadAllText(Path.Combine(_folder, BarProgress.FileName))) is { } bar
            ? (bar.Step, bar.Total)
            : default;

    private string Log => Encoding.UTF8.GetString([.. _log, .. _filter.Take([], isLast: true)]);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [IntegrationTier]
    [InlineData("Downloading shards: ", "it")]
    [InlineData("model.safetensors: ", "it")]
    [InlineData("", "MB")]
    [InlineData("Map: ", " examples")]
    [InlineData("Tokenizing train dataset: ", "it")]
    [InlineData("Loading checkpoint shards: ", "it")]
    [InlineData("Writing model shards: ", "it")]
    [InlineData("Validation DataLoader 0: ", "it")]
    [InlineData("Epoch 1/3 [eval]: ", "it")]
    public void Other_work_never_passes_for_the_training(string label, string unit)
    {
        Tqdm(label, 0, 300, 300, unit);
        Assert.Equal((0, 0), Progress);
        Tqdm("", 0, 40, 100);
        Tqdm(label, 0, 300, 300, unit);
        Assert.Equal((40, 100), Progress);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(500)]
    public void Evaluations_of_Trainer_have_no_label_and_change_nothing(int batches)
    {
        Tqdm("", 0, 40, 100);
        foreach (var done in Enumerable.Range(0, batches + 1)) Print("\n", Frame("", done, batches), Up);
        Assert.Equal((40, 100), Progress);
        Tqdm("", 41, 100, 100);
        Print("\n");
        Tqdm("", 0, 30, 50);

        Assert.Equal((100, 100), Progress);
        Assert.InRange(Log.Count(c => c == '\r'), 5, 50);
    }

    [Fact]
    public void A_longer_bar_replaces_one_that_is_full()
    {
        Tqdm("", 0, 50, 50);
        Tqdm("", 0, 30, 1000);
        Assert.Equal((30, 1000), Progress);
    }

    [Theory]
    [InlineData("Epoch 1/5: ", "Epoch 2/5: ", 250)]
    [InlineData("Epoch 0: ", "Epoch 1: ", 0)]
    [InlineData("", "", 0)]
    public void A_bar_for_each_epoch_is_summed_up(string first, string second, int total)
    {
        Tqdm(first, 0, 50, 50);
        Tqdm(second, 0, 20, 50);
        Assert.Equal((70, total), Progress);
    }

    [Theory]
    [InlineData("\u001b[1m{0}/50\u001b[0m \u001b[32m━━━\u001b[0m\u001b[37m━━\u001b[0m \u001b[1m4s\u001b[0m 99ms/step")]
    [InlineData("{0}/50 [===>......] - ETA: 4s")]
    public void Keras_counts_from_the_epoch_at_which_it_resumes(string bar)
    {
        Print("Epoch 3/10\n");
        Keras(50);
        Print("\nEpoch 4/10\n");
        Keras(50);
        Print("\n");
        Keras(20);

        Assert.Equal((200, 500), Progress);
        Assert.InRange(Log.Count(c => c == '\r'), 3, 15);

        void Keras(int until) => Print([.. Enumerable.Range(1, until).Select(
            done => $"\b\b\b\r{bar.Replace("{0}", $"{done}", StringComparison.Ordinal)} - loss: 1.2e-04")]);
    }

    [Fact]
    public void The_log_keeps_all_other_text_and_the_last_state_however_the_output_is_cut()
    {
        var frames = Enumerable.Range(0, 60).Select(n => Frame("", n, 59) + (n % 10 == 5 ? $"[note {n}]\n" : ""));
        var output = Encoding.UTF8.GetBytes(string.Concat(frames));
        for (var size = 1; size < 200; size += 7)
        {
            _log.Clear();
            foreach (var piece in output.Chunk(size)) _log.AddRange(_filter.Take(piece, isLast: false));
            Assert.Equal(Seen(Encoding.UTF8.GetString(output)), Seen(Log));
        }

        static IEnumerable<string> Seen(string log) => log.Split('\n').Select(line => line.Split('\r')[^1]);
    }

    [Fact]
    public void A_spec_can_turn_it_off()
    {
        BarFilter.TurnOff(_folder);
        Tqdm("", 1, 100, 100);
        Assert.Equal(100, Log.Count(c => c == '\r'));
    }

    private static string Frame(string label, int done, int total, string unit = "it") =>
        $"\r{label}{100 * done / total,3}%|██▍       | {done}/{total} [00:04<00:06,  9.90{unit}/s]";

    private void Tqdm(string label, int from, int until, int total, string unit = "it") =>
        Print([.. Enumerable.Range(from, until - from + 1).Select(done => Frame(label, done, total, unit))]);

    private void Print(params string[] writes)
    {
        foreach (var text in writes)
        {
            _now += TimeSpan.FromSeconds(0.1);
            _log.AddRange(_filter.Take(Encoding.UTF8.GetBytes(text), isLast: false));
        }
    }
}
