using Lepton.Model;
using Lepton.Scheduling.StateMachines.Access;

namespace Lepton.Scheduling.Tests.StateMachines.Access;

public sealed class VaultMachineTests
{
    [Fact]
    public void Tells_the_others_once_what_somebody_has_set()
    {
        var (east, west) = (Machine(), Machine(Some.West));
        east.Outbox.Clear();
        Assert.IsType<Ack>(east.Ask(new ShareSecrets([ASecret("a")], [])));
        west.Outbox.Clear();
        west.Ask(east.Answer<ShareSecrets>(Ack.Done));
        Assert.Equal("a", Assert.Single(Secrets(west)).Name);
        Assert.False(west.HasWaiting<ShareSecrets>(), "what it has heard from a region it does not tell again");
    }

    [Fact]
    public void The_later_change_wins_and_a_removed_secret_stays_removed()
    {
        var vault = Machine();
        var first = ASecret("a");
        var removed = first with { ChangedAt = first.ChangedAt.AddSeconds(1), Value = null };
        vault.Ask(new ShareSecrets([removed], []));
        vault.Ask(new ShareSecrets([first], []) { IsHearsay = true });
        Assert.Null(Assert.Single(Secrets(vault)).Value);
    }

    /// <summary>Two regions may let a third one read at the same time.</summary>
    [Fact]
    public void Keys_for_further_regions_are_joined()
    {
        var vault = Machine();
        var secret = ASecret("a");
        foreach (var reader in (string[])["west", "south", "west"])
        {
            vault.Ask(new ShareSecrets([secret with { Value = secret.Value! with { Keys = [new SealedKey(reader, new byte[] { 1 })] } }], []));
        }

        Assert.Equal(["west", "south"], Secrets(vault).Single().Value!.Keys.Select(k => k.Reader));
        vault.Restart();
        Assert.Equal(2, Secrets(vault).Single().Value!.Keys.Length);
    }

    [Fact]
    public void Has_a_limit()
    {
        var vault = Machine();
        var large = ASecret("large") with { Value = new SealedValue(new byte[VaultMachine.MostBytes + 1], []) };
        Assert.Equal(RefusalCode.LimitReached, Assert.IsType<Refused>(vault.Ask(new ShareSecrets([large], []))).Code);
        var many = Enumerable.Range(0, VaultMachine.MostSecrets + 1).Select(i => ASecret($"s{i}"));
        Assert.Equal(RefusalCode.LimitReached, Assert.IsType<Refused>(vault.Ask(new ShareSecrets([.. many], []))).Code);
        Assert.Empty(Secrets(vault));
    }

    [Fact]
    public void The_job_secrets_of_each_user_have_a_limit_of_their_own()
    {
        var vault = Machine();
        var many = Enumerable.Range(0, VaultMachine.MostSecrets).Select(i => ASecret($"job:{i}:ada")).ToList();
        Assert.IsType<Ack>(vault.Ask(new ShareSecrets([.. many], [])));

        Assert.IsType<Refused>(vault.Ask(new ShareSecrets([ASecret("job:more:ada")], [])));
        Assert.IsType<Ack>(vault.Ask(new ShareSecrets([many[0], ASecret("job:0:bob"), ASecret("of-team")], [])));
        vault.Ask(new ShareSecrets([many[0] with { ChangedAt = many[0].ChangedAt.AddSeconds(1), Value = null }], []));
        Assert.IsType<Ack>(vault.Ask(new ShareSecrets([ASecret("job:more:ada")], [])));
    }

    private static MachineHarness Machine(RegionId? region = null) =>
        new MachineHarness(() => new VaultMachine(region ?? Some.East, Some.Settings(region))).Activate();

    private static SecretsKnown Known(MachineHarness vault) => Assert.IsType<SecretsKnown>(vault.Ask(new AskSecrets(0)));

    private static IReadOnlyList<Secret> Secrets(MachineHarness vault) => Known(vault).Secrets;

    private static Secret ASecret(string name) => new()
    {
        Team = TenantId.Default,
        Name = name,
        ChangedAt = MachineHarness.Start,
        ChangedBy = "ada",
        Value = new SealedValue(new byte[] { 1, 2, 3 }, []),
    };
}
