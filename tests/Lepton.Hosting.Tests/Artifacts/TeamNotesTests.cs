using System.Collections.Immutable;
using System.Net;
using System.Security.Claims;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

/// <summary>Which teams have an artifact, where callers sign in.</summary>
public sealed class TeamNotesTests : IDisposable
{
    private static readonly TenantId s_nlp = new("nlp");
    private static readonly TenantId s_vision = new("vision");
    private readonly TempFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    /// <summary>All orders of three who bring the same: nobody in particular, one team, the other. Also after a restart.</summary>
    [Fact]
    public async Task Each_team_that_has_brought_it_has_it_and_all_have_what_came_first_from_nobody()
    {
        ImmutableArray<TenantId>[] teams = [default, [s_nlp], [s_vision]];
        for (var order = 0; order < 27; order++)
        {
            int[] owners = [order % 3, order / 3 % 3, order / 9];
            byte[] content = [(byte)order];
            using (var first = Store())
            {
                foreach (var owner in owners) await Put(first, content, teams[owner]);
            }

            using var store = Store();
            Assert.Equal(
                owners[0] == 0 || owners.Contains(1), await store.Local.Has(s_nlp, Stores.Hash(content), Cancel));
            Assert.Equal(
                owners[0] == 0 || owners.Contains(2), await store.Local.Has(s_vision, Stores.Hash(content), Cancel));
        }
    }

    [Fact]
    public async Task Notes_go_with_their_artifact_and_nobody_has_what_is_not_there()
    {
        using var store = Store();
        var hash = (await Put(store, [1], [s_nlp, s_vision])).Sha256;
        Assert.Equal(hash, Assert.Single(store.All()).Sha256);
        Assert.Equal([s_nlp, s_vision], await store.Local.Teams(hash, Cancel));

        Assert.True(await store.Local.Remove(hash, DateTimeOffset.MaxValue, Cancel));
        Assert.False(await store.Local.Has(s_nlp, hash, Cancel));
        Assert.Empty(Directory.EnumerateFileSystemEntries(Path.Combine(_folder.Path, "artifacts", hash[..2])));
    }

    /// <summary>As silos do that share a folder.</summary>
    [Fact]
    public async Task Teams_that_bring_it_to_several_silos_at_once_all_have_it()
    {
        using var one = Store();
        using var other = Store();
        await Put(one, [1], [s_nlp]);
        TenantId[] teams = [.. Enumerable.Range(0, 40).Select(i => new TenantId($"team-{i}"))];
        await Task.WhenAll(teams.Select((team, i) => Task.Run(() => Put(i % 2 == 0 ? one : other, [1], [team]))));
        foreach (var team in teams.Append(s_nlp)) Assert.True(await one.Local.Has(team, Stores.Hash([1]), Cancel));
        Assert.False(await one.Local.Has(s_vision, Stores.Hash([1]), Cancel));
    }

    [Fact]
    public async Task A_backup_keeps_them()
    {
        await using var region = new SavedRegion();
        await region.Begin();
        var bytes = "weights"u8.ToArray();
        await Put(region.Artifacts, bytes, [s_nlp]);
        var (ours, everybodys) = (await region.Make(0, "weights"), await region.Make(1, "old weights"));
        Assert.Equal(Stores.Hash(bytes), ours);

        await region.Restore((await region.Save()).Folder);
        using var restored = Stores.Artifacts(
            new ArtifactOptions { Root = region.Elsewhere.ArtifactRoot }, new RegionDirectory(Some.Region, []));
        Assert.Equal([ours, everybodys], restored.Of(s_nlp, [ours, everybodys]));
        Assert.Equal([everybodys], restored.Of(s_vision, [ours, everybodys]));
    }

    /// <summary>Names become those of files.</summary>
    [Theory]
    [InlineData("../../etc")]
    [InlineData("")]
    [InlineData("NLP")]
    public async Task What_is_no_name_of_a_team_is_refused(string name)
    {
        await using var host = await DataHost.Start(front: As("machine", "default"));
        using var http = new HttpClient();
        var address = new Uri(host.Address, DataRoutes.ArtifactPath(Stores.Hash([1])));
        using var request = new HttpRequestMessage(HttpMethod.Put, address) { Content = new ByteArrayContent([1]) };
        request.Headers.Add(DataRoutes.TeamHeader, name);
        using var answer = await http.SendAsync(request, Cancel);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, answer.StatusCode);
        Assert.Empty(host.Artifacts.All());
    }

    /// <summary>What a person writes into the header of machines does not count.</summary>
    [Fact]
    public async Task People_are_asked_for_by_their_key_and_learn_nothing_of_other_teams()
    {
        await using var host = await DataHost.Start(front: As("submitter", "nlp"));
        await Put(host.Artifacts, [1], [s_vision]);
        using var http = new HttpClient();
        var client = new RegionDataClient(http, host.Address) { Team = s_vision };
        Assert.False(await client.HasArtifact(Stores.Hash([1]), Cancel));

        await client.PutArtifact(Stores.Hash([1]), new MemoryStream([1]), Cancel);
        Assert.Equal([s_nlp, s_vision], await host.Artifacts.Local.Teams(Stores.Hash([1]), Cancel));
        var address = new Uri(host.Address, DataRoutes.ArtifactPath(Stores.Hash([1])));
        using var request = new HttpRequestMessage(HttpMethod.Head, address);
        request.Headers.Add(DataRoutes.RegionHeader, "eu-west");
        using var answer = await http.SendAsync(request, Cancel);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.False(answer.Headers.Contains(DataRoutes.TeamHeader));
    }

    private static Task<(string Sha256, long SizeBytes)> Put(FileArtifactStore store, byte[] content, ImmutableArray<TenantId> teams) =>
        store.Local.Put(new MemoryStream(content), null, new ArtifactNotes(default, teams), Cancel);

    private static DataHost.RequestDelegateWrapper As(string role, string team) => (context, next) =>
    {
        context.User = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Role, role), new("team", team)], "key"));
        return next(context);
    };

    private FileArtifactStore Store() => Stores.Artifacts(
        new ArtifactOptions { Root = _folder.Path, IsShared = true }, new RegionDirectory(new RegionId("us-east"), []));
}
