using System.Collections;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Lepton.Client.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Client.Tests.Methods;

/// <summary>A method without a result has done its work when its job has succeeded, or it is refused.</summary>
public sealed class MethodEndTests : IAsyncDisposable
{
    private readonly Reports _reports = new();
    private readonly ServiceProvider _services;
    private readonly TestLepton _lepton;

    public MethodEndTests()
    {
        _services = new ServiceCollection()
            .AddSingleton(_reports).AddSingleton<IReports>(_reports).AddSingleton<Printer>(_reports)
            .BuildServiceProvider();
        _lepton = new(_services);
    }

    private interface IReports
    {
        void Export();
    }

    [Fact]
    public async Task What_cannot_be_awaited_is_refused_before_the_submit()
    {
#pragma warning disable CS4014      // The compiler only warns users of this.
        Expression<Action<Reports>>[] calls =
            [r => r.Export(), r => r.Stream(), r => r.Coroutine(), r => r.Configured()];
#pragma warning restore CS4014

        foreach (var call in calls) await Assert.ThrowsAsync<NotSupportedException>(() => _lepton.RunAsync(call));
        await Assert.ThrowsAsync<NotSupportedException>(
            () => _lepton.RunAsync<Reports, IAsyncEnumerable<int>>(r => r.Stream()));

        Assert.Empty((await _lepton.ListJobsAsync(new())).Items);
    }

    [Fact]
    public async Task What_only_the_worker_sees_fails_the_task()
    {
        var behindInterface = await _lepton.RunAsync<IReports>(r => r.Export());
        var behindBase = await _lepton.RunAsync<Printer>(p => p.Print());
        var behindObject = await _lepton.RunAsync<Reports>(r => r.Hidden());

        var refused = await Assert.ThrowsAsync<RemoteException>(() => behindInterface.WaitAsync());
        Assert.Contains("async void", refused.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<RemoteException>(() => behindBase.WaitAsync());
        await Assert.ThrowsAsync<RemoteException>(() => behindObject.WaitAsync());
        Assert.Equal(0, _reports.Done);
    }

    [Fact]
    public async Task Lazy_sequences_and_inner_tasks_run_to_their_ends()
    {
        await (await _lepton.RunAsync<Reports>(r => r.Rows())).WaitAsync();
        Assert.Equal(1, _reports.Done);

        await (await _lepton.RunAsync<Reports>(r => r.Parts())).WaitAsync();
        Assert.Equal(3, _reports.Done);

        var nested = await _lepton.RunAsync<Reports>(r => r.Nested());
        Assert.EndsWith("inner", (await Assert.ThrowsAsync<RemoteException>(() => nested.WaitAsync())).Message);
    }

    public async ValueTask DisposeAsync()
    {
        await _lepton.DisposeAsync();
        await _services.DisposeAsync();
    }

    private abstract class Printer
    {
        public abstract void Print();
    }

    private sealed class Reports : Printer, IReports
    {
        public int Done { get; private set; }

        public async void Export() => await Later();

        public override async void Print() => await Later();

        public async IAsyncEnumerable<int> Stream()
        {
            yield return await Later();
        }

        public IEnumerator Coroutine()
        {
            yield return ++Done;
        }

        public ConfiguredTaskAwaitable<int> Configured() => Later().ConfigureAwait(false);

        public object Hidden() => Done == 0 ? Stream() : this;

        public IEnumerable<int> Rows()
        {
            yield return 0;
            Done++;
        }

        public IEnumerable<Task> Parts() => Enumerable.Range(0, 2).Select(_ => Later());

        public Task<Task> Nested() => Task.FromResult(Task.FromException(new IOException($"{Done} inner")));

        private async Task<int> Later()
        {
            await Task.Yield();
            return ++Done;
        }
    }
}
