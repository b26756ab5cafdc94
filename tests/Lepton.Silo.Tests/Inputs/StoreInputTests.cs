using System.Security.Cryptography;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Hosting.Inputs;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;
using Lepton.Server;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.Inputs;

[IntegrationTier]
public sealed class StoreInputTests(StoreRegion region) : IClassFixture<StoreRegion>, IDisposable
{
    private readonly HttpsDoor _door = region.Door;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _http.Dispose();

    [Theory]
    [InlineData("az://corpus/open/none", "", "az://corpus/open/none does not exist")]
    [InlineData("az://corpus/open/none/", "", "az://corpus/open/none/ holds no objects")]
    [InlineData("az://corpus/closed/a", "closed/a", "is not within a store that team default may use")]
    [InlineData("az://corpus/open/mixed/vision/a", "open/mixed/vision/a", "is not within a store that team")]
    [InlineData("az://corpus/open/mixed/", "open/mixed/a", "is not within a store that team")]
    [InlineData("s3://corpus/cache/us-east/", "", "is not within a store that team")]
    [InlineData("s3://corpus/", "", "is not within a store that team")]
    [InlineData("az://corpus/open/clash/", "open/clash/a open/clash/a/b", "clash/a is an object and a prefix")]
    [InlineData("az://corpus/open/root/", "open/root//etc/passwd", "root//etc/passwd cannot be a file")]
    public async Task A_submit_is_refused_by_name(string uri, string keys, string words)
    {
        foreach (var key in keys.Split(' ', StringSplitOptions.RemoveEmptyEntries)) await region.Azure.Put(key, "x");

        var refused = await Assert.ThrowsAsync<LeptonException>(() => region.Submit($"inputs: {{a: '{uri}'}}"));

        Assert.Equal(ProblemCodes.InvalidSpec, refused.Code);
        Assert.Contains(words, refused.Message);
    }

    /// <summary>Amazon keeps such keys, but no client of the servers here can write them.</summary>
    [Theory]
    [InlineData("../q")]
    [InlineData("a/../../q")]
    [InlineData("..\\q")]
    [InlineData("a\nb")]
    public void A_listed_key_that_climbs_out_is_refused(string name) => Assert.Throws<StoreRefusedException>(() =>
        ObjectNames.Files(ObjectUri.Parse("s3://b/p/")!.Value, [new($"s3://b/p/{name}", 1, "v")], isFolder: true));

    [Fact]
    public async Task A_residency_reads_no_store_that_lies_outside()
    {
        await region.Azure.Put("far/bound", "x");

        var refused = await Assert.ThrowsAsync<LeptonException>(
            () => region.Submit("inputs: {a: az://corpus/far/bound}\nplacement: {residency: [us-east]}"));

        Assert.Contains("lies in eu-west", refused.Message);
    }

    [Fact]
    public async Task A_repeated_submit_meets_its_pins_whose_list_is_kept_and_goes_to_a_buddy()
    {
        const string Inputs = "inputs: {a: s3://corpus/again/}";
        await region.Minio.Put("again/marker/", "");
        await region.Minio.Put("again/.lepton/staged", "x");
        await region.Minio.Put("again/one", "first");
        var first = (await region.Submit(Inputs, "key")).Groups[0].Template.Inputs[0];
        await region.Minio.S3.DeleteObjectAsync("corpus", "again/one", Cancel);

        var job = await region.Submit(Inputs, "key");
        var second = job.Groups[0].Template.Inputs[0];
        var named = await NamedArtifacts.Read(region.Get<IRegionStore>(), region.Get<RegionArtifacts>(), Cancel);

        Assert.Equal((1, 5, first), (first.Count, first.SizeBytes, second));
        Assert.Contains("input a is 1 object of 5 B in us-east.", (await region.Accepted(Inputs, "key")).Notes ?? []);
        Assert.Equal(ArtifactStanding.Live, named.StandingOf(first.Manifest!.Sha256));
        Assert.Equal([first.Manifest], BuddyFiles.Of(new SubmitJob(new(new("us-east"), "j"), job, "")).ToArray());
    }

    [Fact]
    public async Task Each_job_of_a_schedule_splits_over_the_objects_of_its_own_time()
    {
        // A new schedule needs an answer from every region of its fleet.
        await using var alone = await HttpsDoor.Start(hasSignIn: false, isAlone: true, region.Minio.Entry());
        var lepton = alone.Services.GetRequiredService<ILepton>();
        await region.Minio.Put("daily/monday", "x");
        await lepton.ApplyScheduleAsync("""
            apiVersion: lepton.dev/v1
            kind: Job
            name: daily
            schedule: 0 0 29 2 *
            inputs: {days: s3://corpus/daily/}
            tasks: [{name: read, split: {by: inputs, of: days}, run: [a]}]
            """);

        await region.Minio.Put("daily/tuesday", "x");

        Assert.Equal(2, (await lepton.RunScheduleAsync("daily")).Tasks);
    }

    [Fact]
    public async Task Only_the_node_of_an_attempt_gets_urls_and_only_for_what_it_has_pinned()
    {
        await region.Minio.Put("pinned/one", "words");
        var job = await region.Submit("inputs: {a: s3://corpus/pinned/}");
        await region.Minio.Put("pinned/later", "secret");
        var (attempt, one) = (await region.Running(job, "n01"), await Find("s3://corpus/pinned/one"));
        var path = StoreRegion.PathOf(attempt);

        Assert.Equal("words", await _http.GetStringAsync((await region.Sign("n01", attempt, one)).Url, Cancel));
        Assert.Equal(403, await Status("n02", path, one));
        Assert.Equal(404, await Status("eu-west", path, one));
        Assert.Equal(422, await Status("n01", path, one, await Find("s3://corpus/pinned/later")));
        Assert.Equal(422, await Status("n01", path, one with { Version = "\"other\"" }));
        Assert.Equal(400, await Status("n01", path, [.. Enumerable.Repeat(one, SignedInput.BatchAtMost + 1)]));
        var pin = new { inputs = new[] { new { uri = "s3://corpus/pinned/", isSplit = true } }, isDryRun = true };
        Assert.Equal(403, (await region.Post("n01", "data/teams/default/inputs", pin)).Status);
        Assert.Contains("pinned/later", (await region.Post("eu-west", "data/teams/default/inputs", pin)).Body);
    }

    [Fact]
    public async Task A_pin_of_another_region_does_not_open_a_store_of_another_team()
    {
        await region.Azure.Put("open/mixed/vision/b", "secret");
        var (job, theirs) = (await region.Submit(""), await Find("az://corpus/open/mixed/vision/b"));
        var task = job.Groups[0].Template with { Inputs = [PinnedInput.Of("a", theirs, null)] };
        job = job with { Groups = [job.Groups[0] with { Template = task }] };

        Assert.Equal(422, await Status("n01", StoreRegion.PathOf(await region.Running(job, "n01")), theirs));
        Assert.Equal(200, await Status("n01", StoreRegion.PathOf(await region.Running(job, "n01", "vision")), theirs));
    }

    [Fact]
    public async Task One_node_makes_a_teams_copy_which_serves_the_others_until_it_is_unused()
    {
        await region.Azure.Put("far/model", "weights");
        var job = await region.Submit("inputs: {a: az://corpus/far/model}");
        var stored = job.Groups[0].Template.Inputs[0].Object!;
        var (first, second) = (await region.Running(job, "n01"), await region.Running(job, "n02"));
        var stranger = await region.Running(job, "n02", "vision");

        Assert.True((await region.Sign("n01", first, stored)).MakesCopy);
        Assert.Null((await region.Sign("n02", second, stored)).Url);
        await region.Ask<string>("n01", $"{StoreRegion.PathOf(first)}/copy", new { kind = "GiveUp", @object = stored });
        Assert.True((await region.Sign("n02", second, stored)).MakesCopy);
        await Upload("n02", second, stored, "weights"u8.ToArray());

        var copy = await region.Sign("n01", first, stored);
        Assert.StartsWith(region.Minio.Endpoint, copy.Url);
        Assert.Equal(("weights", false), (await _http.GetStringAsync(copy.Url, Cancel), copy.MakesCopy));
        Assert.StartsWith(region.Azure.Endpoint, (await region.Sign("n02", stranger, stored)).Url);

        var copies = _door.Services.GetRequiredService<InputCopies>();
        Assert.Equal(0, await copies.Sweep(DateTimeOffset.UtcNow.AddDays(-1), new([], []), Cancel));
        Assert.Equal(1, await copies.Sweep(DateTimeOffset.UtcNow.AddDays(1), new([], []), Cancel));
        Assert.True((await region.Sign("n01", first, stored)).MakesCopy);
    }

    [Fact]
    public async Task An_object_stays_while_one_of_the_inputs_that_share_it_is_kept()
    {
        var (content, keys) = (new string('x', (int)CachedInput.LargeBytes), new List<string>());
        await region.Azure.Put("far/grows/first", content);
        foreach (var added in (string[])["second", "third"])
        {
            await region.Azure.Put($"far/grows/{added}", added);
            var job = await region.Submit("inputs: {a: az://corpus/far/grows/}");
            var (input, attempt) = (job.Groups[0].Template.Inputs[0], await region.Running(job, "n01"));
            await using var list = await region.Get<IArtifactStore>().Fetch(input.Manifest!, Cancel);
            var (_, first) = await InputManifest.Read(list, Cancel).FirstAsync(Cancel);
            if ((await region.Sign("n01", attempt, first)).MakesCopy)
            {
                await Upload("n01", attempt, first, System.Text.Encoding.UTF8.GetBytes(content));
            }

            keys.Add(CachedInput.Of(input, job.Tenant).Key);
        }

        var (copies, never) = (_door.Services.GetRequiredService<InputCopies>(), DateTimeOffset.UnixEpoch);
        Assert.Equal(0, await copies.Sweep(never, new([keys[0]], [keys[1]]), Cancel));
        Assert.Equal(1, await copies.Sweep(never, new([], [keys[0]]), Cancel));
    }

    [Fact]
    public async Task A_claim_ends_with_its_attempt()
    {
        var job = await region.Submit("");
        var (claims, waiting) = (region.Get<CopyClaims>(), await region.Running(job, "n01"));

        Assert.True(await claims.Claim("copy", waiting with { Number = 2 }, 1, Cancel));
        Assert.True(await claims.Claim("copy", waiting, 1, Cancel));
        Assert.False(await claims.Claim("copy", await region.Running(job, "n02"), 1, Cancel));
    }

    [Fact]
    public async Task An_output_is_an_input_only_for_its_team_and_after_its_success()
    {
        const string Spec = "apiVersion: lepton.dev/v1\nkind: Task\nname: t\nrun: {command: [a]}\n";
        var server = region.Get<ClusterLepton>();
        var job = (await server.SubmitAsync(Spec, new SubmitOptions(), Cancel)).Job;
        async Task<string> Refusal(string team, string role) => (await Assert.ThrowsAsync<LeptonException>(() =>
            server.For(new Caller(new TenantId(team), "key", [role]))
                .SubmitAsync($"{Spec}inputs: {{a: 'output:{job}'}}", new SubmitOptions(), Cancel))).Message;

        Assert.Contains("is not known", await Refusal("vision", "submitter"));
        Assert.Contains("belongs to team default", await Refusal("vision", Caller.Operator));
        Assert.Contains("has not succeeded", await Refusal("default", "submitter"));
    }

    private async Task Upload(string node, AttemptId attempt, StoredObject stored, byte[] bytes)
    {
        var path = $"{StoreRegion.PathOf(attempt)}/copy";
        var upload = await region.Ask<string>(node, path, new { kind = "Begin", @object = stored });
        var md5 = CryptographicOperations.HashData(HashAlgorithmName.MD5, bytes);
        var url = await region.Ask<string>(node, path, new { kind = "Part", @object = stored, upload, part = 1, md5 });
        using var part = new ByteArrayContent(bytes) { Headers = { ContentMD5 = md5 } };
        using var sent = await _http.PutAsync(url, part, Cancel);
        string[] tags = [sent.EnsureSuccessStatusCode().Headers.ETag!.Tag];
        await region.Ask<string>(node, path, new { kind = "Complete", @object = stored, upload, tags });
    }

    private async Task<int> Status(string machine, string path, params StoredObject[] objects) =>
        (await region.Post(machine, path, objects)).Status;

    private async Task<StoredObject> Find(string text)
    {
        var uri = ObjectUri.Parse(text)!.Value;
        return (await region.Get<StoreSet>().For(new TenantId("vision"), uri)!.Value.Store.Find(uri, Cancel))!;
    }
}
