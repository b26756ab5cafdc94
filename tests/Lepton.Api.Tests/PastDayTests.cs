using System.Text.Json;
using Lepton.Api.History;
using Lepton.Client.Wire;

namespace Lepton.Api.Tests;

public sealed class PastDayTests : IDisposable
{
    private readonly Clock _clock = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lepton-history-");

    private string HistoryFile => Path.Combine(_folder.FullName, "history.json");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_minute_has_the_peak_of_the_regions_that_answer()
    {
        var day = new PastDay(_clock);
        day.Note([Region(5), Region(2), Region(100) with { State = RegionDetail.Unreachable }]);
        _clock.Now += TimeSpan.FromSeconds(30);
        day.Note([Region(1)]);
        Assert.Equal(new FleetMinute(600, 7, 2, 30, 12, 2), Assert.Single(day.Read().Items));
    }

    [Fact]
    public void One_day_is_kept_and_outlives_the_process()
    {
        var day = new PastDay(_clock);
        for (var minute = 0; minute < 1500; minute++)
        {
            _clock.Now += TimeSpan.FromMinutes(1);
            day.Note([Region(minute)]);
        }

        day.Save(HistoryFile);
        var next = new PastDay(_clock);
        next.Load(HistoryFile);
        Assert.Equal(Enumerable.Range(60, 1440), next.Read().Items.Select(minute => minute.Running));
    }

    [Fact]
    public void A_clock_that_is_set_back_keeps_the_order()
    {
        var day = new PastDay(_clock);
        day.Note([Region(1)]);
        _clock.Now -= TimeSpan.FromMinutes(5);
        day.Note([Region(2)]);
        Assert.Equal(2, Assert.Single(day.Read().Items).Running);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"items": [{"at": 1}]}""")]
    public void A_damaged_file_is_refused(string text)
    {
        File.WriteAllText(HistoryFile, text);
        Assert.ThrowsAny<JsonException>(() => new PastDay(_clock).Load(HistoryFile));
    }

    private static RegionDetail Region(int running) => new()
    {
        Region = "us-east", State = RegionDetail.Ready, Here = true, Running = running, Pending = 1,
        Use = new DeviceUseCounts { Computing = 1, Held = 2, Idle = 3, Free = 4, Broken = 5 },
    };

    private sealed class Clock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.FromUnixTimeSeconds(600);

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
