using System.Security.Cryptography;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server.Tests.Cluster;

/// <summary>A token that a user has passed with a job stays with the programs of that user.</summary>
public sealed class JobSecretTests
{
    private const string Digest = "job:0123456789abcdef0123456789abcdef", Name = Digest + ":ada";

    private const string Spec = $$"""
        {"apiVersion":"lepton.dev/v1","kind":"Task","name":"t",
         "run":{"command":["true"],"secrets":{"TOKEN":"{{Name}}"} } }
        """;

    private readonly FakeFleet _fleet = new();
    private readonly List<Secret> _vault = [];
    private readonly JobSpec _spec = SpecReader.Read(Spec, SpecFormat.Detect, SpecContext.None).Spec!;

    public JobSecretTests()
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        var reader = SecretSeal.ReaderOf(FakeFleet.East, key, FakeFleet.Noon);
        _fleet.Answer(Address.Vault(FakeFleet.East), message =>
        {
            if (message is not ShareSecrets share) return new SecretsKnown(1, [.. _vault], [reader]);
            _vault.AddRange(share.Secrets);
            return Ack.Done;
        });
        _fleet.Put(FakeFleet.AJob(phase: JobPhase.Failed) with { Spec = _spec });
    }

    [Fact]
    public async Task It_is_not_listed_and_a_teammate_can_neither_replace_nor_remove_it()
    {
        Assert.Equal(Name, (await Set("ada", Digest)).Name);

        Assert.Empty((await As("ada").ListSecretsAsync(null)).Items);
        Assert.Equal($"{Digest}:bob", (await Set("bob", Digest)).Name);
        Assert.Equal(ProblemCodes.BadParameter, await Refusal(() => Set("bob", Name)));
        Assert.Equal(ProblemCodes.NotAllowed, await Refusal(() => As("bob").RemoveSecretAsync(Name, null)));
    }

    [Fact]
    public async Task A_teammate_cannot_give_it_to_another_program()
    {
        await Set("ada", Digest);
        var (bob, changed) = (As("bob"), new RetryOptions(false) { Changes = ["run.command=[env]"] });
        var service = Spec.Replace("Task", "Service", StringComparison.Ordinal);

        Assert.Equal(ProblemCodes.NotAllowed, await Refusal(() => bob.SubmitAsync(Spec, new SubmitOptions())));
        Assert.Equal(ProblemCodes.NotAllowed, await Refusal(() => bob.ApplyServiceAsync(service)));
        Assert.Equal(ProblemCodes.NotAllowed, await Refusal(() => bob.RetryJobAsync($"{FakeFleet.Job}", changed)));
    }

    [Fact]
    public async Task A_repeated_submit_with_a_renewed_token_meets_the_first_job()
    {
        var job = JobIds.FromKey(FakeFleet.East, TenantId.Default, "tasks", "k");
        _fleet.Answer(Address.Of(job), message => message is SubmitJob
            ? new Refused(RefusalCode.Conflict, "The key was used for another spec.")
            : FakeFleet.AJob(id: job) with { Spec = _spec });
        var renewed = await Set("ada", Digest.Replace('0', '1'));

        var again = Spec.Replace(Name, renewed.Name, StringComparison.Ordinal);

        Assert.True((await As("ada").SubmitAsync(again, new SubmitOptions("k"))).Replayed);
    }

    private static async Task<string> Refusal(Func<Task> call) =>
        (await Assert.ThrowsAsync<LeptonException>(call)).Code;

    private Task<SecretDetail> Set(string user, string name) =>
        As(user).SetSecretAsync(new NewSecret { Name = name, Value = "made-up" });

    private ClusterLepton As(string user) => _fleet.Client().For(new Caller(TenantId.Default, user, []));
}
