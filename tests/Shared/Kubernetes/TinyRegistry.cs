using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;

namespace Lepton.Tests.Shared;

/// <summary>A registry of images on loopback, with as much of the OCI protocol as a push and a pull need.</summary>
internal sealed class TinyRegistry : IDisposable
{
    public const string ManifestType = "application/vnd.docker.distribution.manifest.v2+json";

    private readonly HttpListener _listener = new();
    private readonly ConcurrentDictionary<string, string> _tags = new();
    private readonly string _folder;

    public TinyRegistry(string folder)
    {
        _folder = folder;
        _listener.Prefixes.Add($"http://127.0.0.1:{Port}/");
        _listener.Prefixes.Add($"http://localhost:{Port}/");
        _listener.Start();
        _ = Accept();
    }

    public int Port { get; } = ReservedPorts.Next();

    /// <summary>Clients speak plain HTTP to a registry of this name.</summary>
    public string Host => $"localhost:{Port}";

    public string NewFile() => Path.Combine(_folder, Guid.NewGuid().ToString("N"));

    /// <summary>Takes a file in, and returns its descriptor.</summary>
    public (string Digest, long Size) Add(string file)
    {
        string digest;
        using (var content = File.OpenRead(file)) digest = DigestOf(content);
        File.Move(file, PathOf(digest), overwrite: true);
        return (digest, new FileInfo(PathOf(digest)).Length);
    }

    public (string Digest, long Size) AddJson(object value)
    {
        var file = NewFile();
        File.WriteAllText(file, JsonSerializer.Serialize(value));
        return Add(file);
    }

    public void Tag(string name, string tag, string digest) => _tags[$"{name}:{tag}"] = digest;

    /// <summary>Makes an image of one layer, and returns its name.</summary>
    /// <param name="settings">The fields of the image's configuration, such as <c>Env</c>.</param>
    public async Task<string> Publish(string name, string tar, object settings)
    {
        var packed = NewFile();
        await using var content = File.OpenRead(tar);
        await using (var gzip = new GZipStream(File.Create(packed), CompressionLevel.NoCompression))
        {
            await content.CopyToAsync(gzip);
        }

        content.Position = 0;
        var config = AddJson(new
        {
            os = "linux",
            architecture = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64",
            config = settings,
            rootfs = new { type = "layers", diff_ids = new[] { DigestOf(content) } },
            history = new[] { new { comment = "Local files" } },
        });
        var manifest = AddJson(new
        {
            schemaVersion = 2,
            mediaType = ManifestType,
            config = Descriptor("container.image.v1+json", config),
            layers = new[] { Descriptor("image.rootfs.diff.tar.gzip", Add(packed)) },
        });
        Tag(name, "1", manifest.Digest);
        return $"{Host}/{name}:1";
    }

    public void Dispose() => _listener.Close();

    public static string DigestOf(Stream content) => $"sha256:{Convert.ToHexStringLower(SHA256.HashData(content))}";

    private static object Descriptor(string type, (string Digest, long Size) blob) =>
        new { mediaType = $"application/vnd.docker.{type}", digest = blob.Digest, size = blob.Size };

    private string PathOf(string digest) => Path.Combine(_folder, digest);

    private async Task Accept()
    {
        while (_listener.IsListening)
        {
            var call = await _listener.GetContextAsync();
            _ = Task.Run(async () =>
            {
                using var response = call.Response;

                // Without a length, the listener ends even the answer to HEAD with a chunk, and it closes idle
                // connections unannounced. Either would fail the next request on that connection.
                (response.KeepAlive, response.ContentLength64) = (false, 0);
                await Answer(call.Request, response);
            });
        }
    }

    private async Task Answer(HttpListenerRequest request, HttpListenerResponse response)
    {
        switch (request.HttpMethod, request.Url!.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            case ("GET", ["v2"]):
                break;
            case ("GET" or "HEAD", ["v2", var name, var kind, var reference]):
                var digest = _tags.GetValueOrDefault($"{name}:{reference}", reference);
                if (File.Exists(PathOf(digest))) await Send(request, response, digest, kind == "manifests");
                else response.StatusCode = 404;
                break;
            case ("POST", ["v2", var name, "blobs", "uploads"]):
                response.StatusCode = 202;
                response.Headers["Location"] = $"/v2/{name}/blobs/uploads/{Path.GetFileName(NewFile())}";
                break;
            case ("PATCH" or "PUT", ["v2", _, "blobs", "uploads", var upload]):
                await Append(request, PathOf(upload));
                response.StatusCode = request.HttpMethod == "PUT" ? 201 : 202;
                response.Headers["Location"] = request.Url.AbsolutePath;
                if (request.HttpMethod == "PUT") Add(PathOf(upload));
                break;
            case ("PUT", ["v2", var name, "manifests", var tag]):
                var file = NewFile();
                await Append(request, file);
                Tag(name, tag, Add(file).Digest);
                response.StatusCode = 201;
                break;
            default:
                response.StatusCode = 404;
                break;
        }
    }

    private static async Task Append(HttpListenerRequest request, string file)
    {
        await using var content = new FileStream(file, FileMode.Append);
        await request.InputStream.CopyToAsync(content);
    }

    private async Task Send(HttpListenerRequest request, HttpListenerResponse response, string digest, bool isManifest)
    {
        await using var content = File.OpenRead(PathOf(digest));
        response.ContentType = isManifest ? ManifestType : "application/octet-stream";
        response.ContentLength64 = content.Length;
        response.Headers["Docker-Content-Digest"] = digest;
        if (request.HttpMethod == "GET") await content.CopyToAsync(response.OutputStream);
    }
}
