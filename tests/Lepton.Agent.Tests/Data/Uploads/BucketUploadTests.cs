using System.Net;
using System.Security.Cryptography;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;
using Lepton.Tests.Shared;
using static Lepton.Agent.Tests.Data.Uploads.BucketRegion;

namespace Lepton.Agent.Tests.Data.Uploads;

/// <summary>The agent's and the silo's side of uploads together, against real servers.</summary>
[IntegrationTier]
public sealed class BucketUploadTests(BucketServers servers) : IClassFixture<BucketServers>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(BucketServer.Minio, StoreReport.Ok)]
    [InlineData(BucketServer.Azurite, StoreReport.Ok)]
    [InlineData(BucketServer.Rclone, StoreReport.Flawed)]
    public async Task A_check_tells_how_a_store_behaves_and_leaves_nothing(BucketServer kind, string state)
    {
        await using var region = await servers.Region(kind);
        var wrong = region.Bucket.Entry() with { SecretKey = "d3Jvbmc=" };
        using var stranger = (IWritableStore)StoreSet.Open(wrong, TimeProvider.System);

        var refused = await new ConductCheck(wrong.ToSettings("us-east"), stranger, Cancel).Run();

        Assert.All(region.Get<RegionBuckets>().Reports, report => Assert.True(report.State == state, report.Message));
        Assert.Contains("Check its keys", refused.Failure);
        Assert.Empty(await region.Keys(""));
    }

    [Theory]
    [InlineData(BucketServer.Minio)]
    [InlineData(BucketServer.Azurite)]
    [InlineData(BucketServer.Rclone)]
    public async Task An_artifact_goes_to_the_bucket_and_back_past_the_silo_until_it_expires(BucketServer kind)
    {
        await using var region = await servers.Region(kind);
        var file = region.NewFile((int)UploadParts.BytesOf(0) + 77);
        var bytes = await File.ReadAllBytesAsync(file, Cancel);

        var kept = await region.Agent().Put("model", file, null, Cancel);
        await region.Sweep(TimeSpan.FromDays(1));

        Assert.True((await region.Fetch(kept.Sha256)).SequenceEqual(bytes));
        var checksParts = (await region.Get<RegionBuckets>().Own!.Check()).ChecksParts;
        Assert.Equal(checksParts ? 0 : bytes.Length, region.Artifacts.MovedBytes);
        Assert.Equal(bytes.Length, region.Artifacts.TotalBytes);
        Assert.False(await region.Artifacts.Has(Vision, kept.Sha256, Cancel));
        await using (var content = (await region.Artifacts.Open(kept.Sha256, Cancel))!)
        {
            var tail = new byte[100];
            content.Position = bytes.Length - tail.Length;
            await content.ReadExactlyAsync(tail, Cancel);
            Assert.Equal(bytes[^100..], tail);
        }

        Assert.True(await region.Artifacts.Remove(kept.Sha256, DateTimeOffset.MaxValue, Cancel));
        await region.Sweep();
        Assert.Empty(await region.Keys("own/"));
        await Assert.ThrowsAsync<FileNotFoundException>(() => region.Fetch(kept.Sha256));
    }

    [Theory]
    [InlineData(BucketServer.Minio)]
    [InlineData(BucketServer.Azurite)]
    [InlineData(BucketServer.Rclone)]
    public async Task Only_the_accepted_attempt_is_published_and_leftovers_go(BucketServer kind)
    {
        await using var region = await servers.Region(kind);
        var (agent, good, name) = (region.Agent(), region.NewFile(), "a b/ü+model");
        await agent.PutOutput(await region.Run(1), name, region.NewFile(), null, Cancel);
        var late = await Send(region, region.NewFile(), attempt: $"{await region.Run(2)}");
        var attempt = await region.Run(3);
        var large = await agent.PutOutput(attempt, name, good, null, Cancel);
        var empty = await agent.PutOutput(attempt, "empty", region.NewFile(0), null, Cancel);

        await Assert.ThrowsAsync<InvalidOperationException>(() => region.Uploads().Complete(late.Id, late.End, Cancel));
        await region.Sweep();
        Assert.Equal([$".lepton/{Main.Job}/0/3/{name}"], await region.Keys("results/run/"));
        Assert.Null((await region.Publish(large, empty)).Failure);
        await region.Sweep();

        Assert.Equal([name, "empty"], (await region.Keys("results/run/")).Order(StringComparer.Ordinal));
        Assert.Equal(await File.ReadAllBytesAsync(good, Cancel), await region.Read($"results/run/{name}"));
        Assert.Equal(await File.ReadAllBytesAsync(good, Cancel), await region.Fetch(large.Sha256));
        Assert.False(await agent.Has(large.Sha256, null, Cancel));
        if (kind != BucketServer.Rclone) Assert.Equal(0, region.Artifacts.MovedBytes);
    }

    [Theory]
    [InlineData("vision/model", "may not write")]
    [InlineData("../own/model", "cannot be a key")]
    [InlineData(".lepton/model", "cannot be a key")]
    public async Task An_output_never_leaves_the_prefixes_of_its_team(string name, string words)
    {
        await using var region = await servers.Region();
        var attempt = await region.Run(1, below: "");
        var harmless = await region.Agent().PutOutput(attempt, "a", region.NewFile(1), null, Cancel);
        var output = await region.Agent().PutOutput(attempt, name, region.NewFile(), null, Cancel);

        Assert.Contains(words, (await region.Publish(harmless, output)).Failure);
        Assert.Empty(await region.Keys("results/"));
    }

    [Theory]
    [InlineData(BucketServer.Minio)]
    [InlineData(BucketServer.Azurite)]
    public async Task An_upload_sends_no_part_again_after_a_restart_of_the_silo(BucketServer kind)
    {
        await using var region = await servers.Region(kind);
        var (file, crash) = (region.NewFile((int)UploadParts.BytesOf(0) + 77), new TaskCompletionSource());
        var (begun, asked, signed, isBack) = (0, 0, 0, false);
        region.Answers = request =>
        {
            if (request.Path == $"/{UploadRoutes.Uploads}") Interlocked.Increment(ref begun);
            if (!request.Path.Value!.EndsWith("/parts", StringComparison.Ordinal)) return true;
            var isAnswered = Interlocked.Increment(ref asked) == 1 || Volatile.Read(ref isBack);
            if (isAnswered) Interlocked.Increment(ref signed);
            else crash.TrySetResult();
            return isAnswered;
        };

        var put = region.Agent().Put("model", file, null, Cancel);
        await crash.Task.WaitAsync(Cancel);
        await region.Restart();
        Volatile.Write(ref isBack, true);

        Assert.True((await region.Fetch((await put).Sha256)).SequenceEqual(File.ReadAllBytes(file)));
        Assert.Equal((1, 2), (begun, signed));
    }

    [Fact]
    public async Task An_output_that_lies_in_the_region_is_published_from_there()
    {
        await using var region = await servers.Region();
        var file = region.NewFile((int)UploadParts.BytesOf(0) + 1);
        await region.Run(1);

        Assert.Null((await region.Publish(await region.Agent().Put("old", file, null, Cancel))).Failure);

        var bytes = await File.ReadAllBytesAsync(file, Cancel);
        Assert.True((await region.Read("results/run/old")).SequenceEqual(bytes));
    }

    [Fact]
    public async Task A_wrong_copy_is_never_given_out_and_spoils_no_good_one()
    {
        await using var region = await servers.Region();
        var file = region.NewFile();
        var sha256 = await Plant();
        await using (var content = (await region.Artifacts.Open(sha256, Cancel))!)
        {
            await Assert.ThrowsAsync<WrongContentException>(() => content.CopyToAsync(Stream.Null, Cancel));
        }

        await Plant();
        await Assert.ThrowsAsync<FileNotFoundException>(() => region.Fetch(sha256));
        await Plant();
        await region.Agent(Vision).Put("model", file, null, Cancel);
        await Plant();

        Assert.Equal(await File.ReadAllBytesAsync(file, Cancel), await region.Fetch(sha256));

        async Task<string> Plant()
        {
            var (id, end) = await Send(region, region.NewFile());
            var proof = ProofOf(await File.ReadAllBytesAsync(file, Cancel));
            return (await region.Uploads().Complete(id, end with { Proof = proof }, Cancel)).Sha256;
        }
    }

    [Fact]
    public async Task Equal_uploads_are_kept_once_and_abandoned_ones_not_at_all()
    {
        await using var region = await servers.Region();
        var file = region.NewFile();
        var kept = await region.Agent(Vision).Put("model", file, null, Cancel);
        var (id, end) = await Send(region, file);
        var once = await region.Uploads().Complete(id, end, Cancel);
        Assert.Equal(once, await region.Uploads().Complete(id, end, Cancel));
        var abandoned = await Send(region, region.NewFile());
        var upload = region.Get<BucketBlobStore>().Journal.Find(abandoned.Id)!;

        await region.Sweep(TimeSpan.FromDays(1));

        Assert.Single(await region.Keys("own/"));
        Assert.True(await region.Artifacts.Has(Nlp, kept.Sha256, Cancel));
        Assert.Empty(region.Get<BucketBlobStore>().Journal.All());
        await Assert.ThrowsAsync<StoreRefusedException>(
            () => region.Store.CompleteUpload(upload.Object, upload.Upload!, abandoned.End.Tags, Cancel));
    }

    [Theory]
    [InlineData(BucketServer.Minio)]
    [InlineData(BucketServer.Azurite)]
    public async Task An_expired_address_is_signed_anew_and_a_changed_part_is_refused(BucketServer kind)
    {
        await using var region = await servers.Region(kind);
        var (uri, path, signed) = (region.Get<RegionBuckets>().Own!.Root.Below("file"), region.NewFile(), 0);
        var upload = await region.Store.BeginUpload(uri, Cancel);
        using var file = File.OpenHandle(path, access: FileAccess.ReadWrite);

        await new PartUpload(file, 1000, Sign).Send(Cancel);
        Assert.Equal(2, signed);
        await Assert.ThrowsAsync<WrongPartException>(() => new PartUpload(file, 1000, Sign).Send(Cancel));

        async Task<string> Sign(int number, string md5, CancellationToken cancel)
        {
            if (++signed == 3) RandomAccess.Write(file, "another beginning"u8, 0);
            var life = signed == 1 ? TimeSpan.FromSeconds(2) : SignedReads.Life;
            var url = await region.Store.SignPart(uri, upload, number, md5, life, cancel);

            // Only the server's clock says when an address has expired.
            while (signed == 1 && await Record.ExceptionAsync(() => Put(url, md5)) is null)
            {
                await Task.Delay(100, cancel);
            }

            return url;
        }

        Task Put(string url, string md5) => PartSender.Put(
            url, (buffer, at) => RandomAccess.Read(file, buffer, at), 1000, Convert.FromBase64String(md5), Cancel);
    }

    [Fact]
    public async Task A_part_follows_no_redirect()
    {
        var address = $"http://127.0.0.1:{ReservedPorts.Next()}/";
        using var server = new HttpListener { Prefixes = { address } };
        server.Start();

        var sending = PartSender.Put($"{address}part?signature=secret", (_, _) => 1, 1, new byte[16], Cancel);
        using (var answer = (await server.GetContextAsync()).Response)
        {
            (answer.StatusCode, answer.RedirectLocation) = (307, $"{address}elsewhere");
        }

        var refused = await Assert.ThrowsAsync<InvalidDataException>(() => sending);
        Assert.Contains("redirects are not followed", refused.Message);
        Assert.DoesNotContain("secret", refused.Message);
    }

    [Fact]
    public async Task A_bucket_that_is_away_loses_nothing()
    {
        await using var region = await servers.Region();
        var (file, other) = (region.NewFile(), region.NewFile());
        var kept = await region.Agent().Put("model", file, null, Cancel);

        await region.Bucket.Stop();
        try
        {
            await Task.WhenAll(
                Assert.ThrowsAsync<StoreUnavailableException>(() => region.Fetch(kept.Sha256)),
                Assert.ThrowsAsync<StoreUnavailableException>(() => region.Agent().Put("next", other, null, Cancel)));
        }
        finally
        {
            await region.Bucket.Resume();
        }

        await region.Agent().Put("next", other, null, Cancel);
        Assert.Equal(await File.ReadAllBytesAsync(file, Cancel), await region.Fetch(kept.Sha256));
    }

    [Fact]
    public void A_proof_gives_the_hash_at_every_length_and_only_for_its_own()
    {
        for (var size = 0; size < 200; size++)
        {
            var bytes = RandomNumberGenerator.GetBytes(size);
            var (proof, sha256) = (ProofOf(bytes), Convert.ToHexStringLower(SHA256.HashData(bytes)));
            Assert.Equal(sha256, proof.Sha256Of(size));
            Assert.Null(proof.Sha256Of(size + 1));
            Assert.NotEqual(sha256, proof.Sha256Of(size + ContentProof.BlockBytes));
        }
    }

    private static ContentProof ProofOf(byte[] bytes)
    {
        var hash = new ProvingHash();
        hash.Append(bytes);
        return hash.Proof;
    }

    /// <summary>Sends the parts of a file, and does not complete its upload.</summary>
    private static async Task<(string Id, UploadEnd End)> Send(BucketRegion region, string path, string? attempt = null)
    {
        using var file = File.OpenHandle(path);
        var (uploads, size) = (region.Uploads(), RandomAccess.GetLength(file));
        var id = (await uploads.Begin(new UploadAsk(size, "model", attempt), Cancel))!.Id!;
        var parts = new PartUpload(file, size, (number, md5, cancel) => uploads.SignPart(id, number, md5, cancel));
        var tags = await parts.Send(Cancel);
        return (id, new UploadEnd(await parts.Hashed, tags));
    }
}
