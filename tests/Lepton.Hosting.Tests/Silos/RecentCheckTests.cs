using Microsoft.Extensions.Time.Testing;

namespace Lepton.Hosting.Tests.Silos;

public sealed class RecentCheckTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource _answer = new();
    private readonly RecentCheck _check;
    private int _checks;

    public RecentCheckTests() => _check = new(Check, TimeSpan.FromSeconds(2), _time);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_answer_from_before_a_standstill_does_not_count(bool isReadFirst)
    {
        var old = _check.Run();
        _time.Advance(TimeSpan.FromSeconds(30));
        if (isReadFirst)
        {
            _answer.SetResult();
            await old;
        }

        var ensured = _check.Ensure();
        _answer.TrySetResult();
        await ensured;

        Assert.Equal(2, _checks);
    }

    [Fact]
    public async Task One_check_serves_all_who_waited_however_slow_it_is()
    {
        _time.Advance(TimeSpan.FromSeconds(3));
        var both = Task.WhenAll(_check.Ensure().AsTask(), _check.Ensure().AsTask());
        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.False(both.IsCompleted);

        _answer.SetResult();
        await both;

        Assert.Equal(1, _checks);
    }

    private Task Check()
    {
        Interlocked.Increment(ref _checks);
        return _answer.Task;
    }
}
