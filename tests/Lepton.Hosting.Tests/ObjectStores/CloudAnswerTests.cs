using System.Net;
using System.Reflection;
using Lepton.Hosting.ObjectStores;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Lepton.Hosting.Tests.ObjectStores;

/// <summary>Answers that the clouds give and their emulators do not, from a server on loopback.</summary>
public sealed class CloudAnswerTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("AWSSDK.SecurityToken")]
    [InlineData("AWSSDK.SSO")]
    [InlineData("AWSSDK.SSOOIDC")]
    public void What_the_chain_of_AWS_credentials_loads_by_name_is_shipped(string name) =>
        Assert.Equal(name, Assembly.Load(name).GetName().Name);

    [Theory]
    [InlineData("W/\"1\"", null, 70)]
    [InlineData("W/\"1\"", 500, 70)]
    [InlineData("\"1\"", null, 70)]
    [InlineData("\"1\"", 0, 0)]
    public async Task An_object_that_the_store_would_unpack_has_its_listed_size(string tag, int? length, long size)
    {
        await using var server = await Serve(http =>
        {
            if (http.Request.Method != "HEAD") return http.Response.WriteAsync(Listing("STANDARD"), Cancel);
            (http.Response.Headers.ETag, http.Response.ContentLength) = (tag, length);
            return http.Response.StartAsync(Cancel);
        });
        var entry = Entry("s3", server);
        using var store = new S3Store(entry, TimeProvider.System);

        Assert.Equal(new("s3://corpus/a", size, "\"1\""), await store.Find(entry.Root.Below("a"), Cancel));
    }

    [Theory]
    [InlineData("hdi_isfolder", true)]
    [InlineData("Hdi_isfolder", true)]
    [InlineData("other", false)]
    public async Task A_folder_of_Azure_is_no_empty_file(string mark, bool isFolder)
    {
        await using var server = await Serve(http =>
        {
            (http.Response.Headers[$"x-ms-meta-{mark}"], http.Response.ContentLength) = ("true", 0);
            return Task.CompletedTask;
        });
        var entry = Entry("az", server);
        using var store = new AzureStore(entry, TimeProvider.System);

        Assert.Equal(isFolder, await store.Find(entry.Root.Below("data"), Cancel) is null);
    }

    [Theory]
    [InlineData("GLACIER", "InvalidObjectState", true, true)]
    [InlineData("DEEP_ARCHIVE", "InvalidObjectState", true, true)]
    [InlineData("GLACIER", null, true, false)]
    [InlineData("INTELLIGENT_TIERING", "InvalidObjectState", true, false)]
    [InlineData("STANDARD", "AccessDenied", false, false)]
    public async Task An_archived_object_fails_its_submit_and_not_its_store(
        string storageClass, string? error, bool isUsable, bool isNamed)
    {
        await using var server = await Serve(http =>
        {
            var isList = http.Request.Query.ContainsKey("list-type");
            http.Response.StatusCode = isList || error is null ? 200 : 403;
            return http.Response.WriteAsync(isList ? Listing(storageClass) : $"<Code>{error}</Code>", Cancel);
        });
        var entry = Entry("s3", server);
        using var store = new S3Store(entry, TimeProvider.System);

        var conduct = await new ConductCheck(entry.ToSettings("us-east"), store, Cancel).Run();
        var listed = await store.List(entry.Root, Cancel).ToListAsync(Cancel);
        var refusal = await Record.ExceptionAsync(() => ArchivedObjects.RequireNone(store, listed, Cancel));

        Assert.Equal(isUsable, conduct.IsUsable);
        Assert.Equal(isNamed ? "s3://corpus/a is archived. Restore it, and submit again." : null, refusal?.Message);
    }

    [Theory]
    [InlineData("s3", 200, 200, true)]
    [InlineData("s3", 403, 200, false)]
    [InlineData("s3", 501, 200, false)]
    [InlineData("s3", 200, 403, false)]
    [InlineData("az", 200, 200, true)]
    [InlineData("az", 400, 200, false)]
    [InlineData("az", 200, 403, false)]
    public async Task A_version_is_signed_if_it_may_be_listed_and_read(string scheme, int list, int read, bool isSigned)
    {
        var versions = string.Concat(new[] { (Key: "a", Tag: 2), (Key: "a", Tag: 1), (Key: "ab", Tag: 3) }.Select(v =>
            scheme == "s3"
                ? $"<Version><Key>{v.Key}</Key><VersionId>v{v.Tag}</VersionId><ETag>{v.Tag}</ETag><Size>7</Size>"
                    + "</Version>"
                : $"<Blob><Name>{v.Key}</Name><VersionId>v{v.Tag}</VersionId><Properties><Etag>{v.Tag}</Etag>"
                    + "</Properties></Blob>"));
        var listing = scheme == "s3"
            ? $"<ListVersionsResult>{versions}</ListVersionsResult>"
            : $"<EnumerationResults><Blobs>{versions}</Blobs></EnumerationResults>";
        await using var server = await Serve(http =>
        {
            http.Response.StatusCode = http.Request.Method == "HEAD" ? read : list;
            return http.Response.WriteAsync(list == 200 ? listing : "<Error><Code>No</Code></Error>", Cancel);
        });
        using var store = StoreSet.Open(Entry(scheme, server), TimeProvider.System);
        Task<string?> Sign(int tag) =>
            store.SignVersion(new($"{scheme}://corpus/a", 7, $"\"{tag}\""), SignedReads.Life, Cancel);

        Assert.Matches(isSigned ? "version[iI]d=v1" : "^$", await Sign(1) ?? "");
        Assert.Null(await Sign(3));
    }

    private static string Listing(string storageClass) => "<ListBucketResult><Contents><Key>a</Key><ETag>1</ETag>"
        + $"<Size>70</Size><StorageClass>{storageClass}</StorageClass></Contents></ListBucketResult>";

    private static StoreEntry Entry(string scheme, WebApplication server) => new()
    {
        Prefix = $"{scheme}://corpus/",
        Endpoint = server.Urls.Single() + (scheme == "az" ? "/madeup" : ""),
        AccessKey = "madeup",
        SecretKey = "bWFkZS11cA==",
    };

    private static async Task<WebApplication> Serve(RequestDelegate answer)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var server = builder.Build();
        server.Run(answer);
        await server.StartAsync(Cancel);
        return server;
    }
}
