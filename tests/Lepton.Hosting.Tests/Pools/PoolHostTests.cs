using System.Text.Json.Nodes;
using Lepton.Hosting.Pools;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Hosting.Tests.Pools;

/// <summary>The host with a real register, and a command that keeps its request and answers "ok".</summary>
public sealed class PoolHostTests : IAsyncLifetime
{
    private static readonly LaunchMachine s_launch = new("gpu-1", new("gpu", "big", "a", Market.Spot));

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-pools-").FullName;
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private RegionConfiguration _file = null!;
    private RegionIdentity _identity = null!;
    private Registrar _registrar = null!;

    private PoolSettings Pool => _file.ToSettings().Pools[0];

    private RegisterState Register => new Register(Path.Combine(_file.Folder.Identity, "machines.json")).State;

    public async ValueTask InitializeAsync()
    {
        var path = Path.Combine(_folder, "region.yaml");
        await File.WriteAllTextAsync(path, """
            region: us-east
            dataFolder: data
            fleet: [{region: us-east, https: "https://127.0.0.1:8443/"}]
            pools:
              - name: gpu
                max: 1
                joinWithin: 10m
                provider:
                  command: sh
                  arguments: [-c, 'cat >request.json; cat answer.json']
                types: [{name: big, cpus: 4, memory: 1GiB, spotUsdPerHour: 1, zones: [a]}]
            """);
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "answer.json"), """{"outcome": "ok", "machines": [{"name": "gpu-1"}]}""");
        _file = RegionConfigurationFile.Read(path);
        _identity = await RegionIdentity.Open(_file.ToIdentity()!, _time, _ => { }, CancellationToken.None);
        _registrar = new(_identity, _time);
    }

    public ValueTask DisposeAsync()
    {
        _identity.Dispose();
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_launch_invites_its_own_name_alone_for_the_time_to_join()
    {
        using var host = Host();

        var invitation = await Launch(host);

        Assert.Throws<IdentityRefusedException>(() => Join(invitation, "n01"));
        Assert.Equal(_time.GetUtcNow().AddMinutes(10), Assert.Single(Register.Invitations).Until);
        Assert.Equal("--spot", $"{Request()["arguments"]!.AsArray()[^1]}");
        Assert.Contains("'--power-off-seconds' '1800'", $"{Request()["userData"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_invitations_of_an_allocation_outlast_a_week_in_the_queue()
    {
        using var host = Host();
        var hour = TimeSpan.FromHours(1);
        var pool = Pool with { Types = [Pool.Types[0] with { Allocation = new(hour, hour / 4, hour) }] };

        await host.Ask(s_launch with { Others = 1 }, pool);

        Assert.Equal(["gpu-1", "gpu-2"], Register.Invitations.Select(invited => invited.Name).Order());
        _time.Advance(TimeSpan.FromDays(7));
        Join(Invitation.Parse($"{Request()["invitation"]}")!, "gpu-1");
        Assert.Single(Register.Members);
    }

    [Fact]
    public async Task A_repeated_launch_keeps_its_invitation_while_half_of_its_life_is_left()
    {
        using var host = Host();
        var first = await Launch(host);

        _time.Advance(TimeSpan.FromMinutes(4));
        Assert.Equal(first, await Launch(host));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.NotEqual(first, await Launch(host));
    }

    [Fact]
    public async Task An_invitation_from_before_a_restart_counts_until_the_machine_is_revoked()
    {
        using PoolHost before = Host(), after = Host();
        var (first, fleet, second) = (await Launch(before), $"{Request()["fleet"]}", await Launch(after));
        var other = _registrar.Invite(MachineRole.Node, "gpu-10", TimeSpan.FromHours(1)).Invitation;
        Assert.Equal(fleet, $"{Request()["fleet"]}");
        Join(first, "gpu-1");

        Assert.IsType<Ack>(await after.Ask(new RevokeMachine("gone", "gpu-1"), null));

        Assert.Throws<IdentityRefusedException>(() => Join(second, "gpu-1"));
        Assert.Empty(Register.Members);
        Assert.Equal(other.Name, Assert.Single(Register.Invitations).Name);
    }

    [Fact]
    public async Task A_pool_that_has_left_the_file_is_unknown_and_says_so()
    {
        using var host = Host();

        var answer = Assert.IsType<ProviderAnswer>(await host.Ask(new ListMachines("old", default), null));

        Assert.Equal(ProviderOutcome.Unknown, answer.Outcome);
        Assert.Contains("old has left the region file", answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pool_that_has_left_only_the_settings_launches_nothing_and_ends_its_machines()
    {
        using var host = Host();

        var launched = Assert.IsType<ProviderAnswer>(await host.Ask(s_launch, null));
        var ended = Assert.IsType<ProviderAnswer>(await host.Ask(new TerminateMachine("gpu", "gpu-1"), null));

        Assert.Equal((ProviderOutcome.Unknown, ProviderOutcome.Ok), (launched.Outcome, ended.Outcome));
        Assert.Empty(Register.Invitations);
    }

    [Fact]
    public async Task A_machine_that_reports_a_failed_download_is_listed_as_ended_also_after_a_restart()
    {
        using PoolHost before = Host(), after = Host();
        var invitation = await Launch(before);
        Assert.Contains($"/{invitation.Ticket}/x' hash=a ", $"{Request()["userData"]}", StringComparison.Ordinal);

        _registrar.NoteFailure(invitation.Ticket, "No route.");
        _registrar.NoteFailure(invitation.Ticket, "A second report.");

        var listed = Assert.IsType<MachineList>(await after.Ask(new ListMachines("gpu", _time.GetUtcNow()), Pool));
        Assert.Empty(listed.Machines);
        Assert.Equal([new(s_launch.Name, new(ProviderOutcome.Refused, "No route."))], listed.Ended);
    }

    private PoolHost Host() =>
        new(_file, _identity, _registrar, new Release(), _time, NullLogger<PoolHost>.Instance);

    private sealed class Release : IRegionRelease
    {
        public Task<IReadOnlyDictionary<string, string>> Hashes() =>
            Task.FromResult<IReadOnlyDictionary<string, string>>(new SortedList<string, string> { ["x"] = "a" });
    }

    private JsonNode Request() => JsonNode.Parse(File.ReadAllText(Path.Combine(_folder, "request.json")))!;

    private async Task<Invitation> Launch(PoolHost host)
    {
        Assert.Equal(new ProviderAnswer(ProviderOutcome.Ok), await host.Ask(s_launch, Pool));
        return Invitation.Parse($"{Request()["invitation"]}")!;
    }

    private void Join(Invitation invitation, string name)
    {
        using var key = new OwnKey();
        _registrar.Join(new JoinRequest(invitation.Secret, MachineRole.Node, name, key.Request()));
    }
}
