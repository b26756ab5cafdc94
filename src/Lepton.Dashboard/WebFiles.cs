using System.Collections.Frozen;
using System.IO.Compression;
using System.Reflection;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Lepton.Dashboard;

/// <summary>
/// The files of the pages as the build has packed them into this assembly; without them a page that says how to build
/// them.
/// </summary>
internal sealed class WebFiles
{
    private const string Folder = "web/";

    /// <summary>
    /// Nothing but the server's own files runs on a page, whatever text of users it shows; and no other page may frame
    /// it.
    /// </summary>
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; connect-src 'self'";

    private readonly FrozenDictionary<string, WebFile> _files;
    private readonly byte[] _notBuilt;

    /// <param name="files">Packed, by name.</param>
    /// <param name="notBuilt">What is shown where there are none.</param>
    public WebFiles(IEnumerable<KeyValuePair<string, byte[]>> files, byte[] notBuilt)
    {
        _files = files.ToFrozenDictionary(f => f.Key, f => new WebFile(f.Key, f.Value), StringComparer.Ordinal);
        _notBuilt = notBuilt;
    }

    public static WebFiles Embedded { get; } = Read(typeof(WebFiles).Assembly);

    public Task Index(HttpContext http) => Index(http, []);

    /// <summary>The page may also ask these regions whether they live.</summary>
    public Task Index(HttpContext http, IEnumerable<Uri> otherRegions)
    {
        // Regions on one machine are reached under the name that the browser uses for it.
        var probes = otherRegions.Select(region => region.Scheme == Uri.UriSchemeHttp
            ? $" http://{http.Request.Host.Host}:{region.Port}/healthz"
            : $" https://{region.IdnHost}:{region.Port}/healthz");
        http.Response.Headers.ContentSecurityPolicy = Policy + string.Concat(probes);
        http.Response.Headers["Referrer-Policy"] = "no-referrer";
        if (_files.ContainsKey("index.html")) return Send(http, "index.html");
        http.Response.ContentType = "text/html; charset=utf-8";
        http.Response.Headers.CacheControl = "no-store";
        return http.Response.Body.WriteAsync(_notBuilt, http.RequestAborted).AsTask();
    }

    public async Task Send(HttpContext http, string name)
    {
        var (request, response) = (http.Request, http.Response);
        if (!_files.TryGetValue(name, out var file))
        {
            response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        response.Headers.ETag = file.ETag;
        response.Headers.Vary = HeaderNames.AcceptEncoding;
        response.Headers.XContentTypeOptions = "nosniff";
        // Names of assets change with what is in them; a page is asked for again, so that it never names assets of an
        // older server.
        response.Headers.CacheControl = name.StartsWith("assets/", StringComparison.Ordinal) ? "public, max-age=31536000, immutable" : "no-cache";
        if (request.Headers.IfNoneMatch.Contains(file.ETag))
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        response.ContentType = file.ContentType;
        if (request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.OrdinalIgnoreCase))
        {
            response.Headers.ContentEncoding = "gzip";
            response.ContentLength = file.Packed.Length;
            await response.Body.WriteAsync(file.Packed, http.RequestAborted);
            return;
        }

        await using var plain = new GZipStream(new MemoryStream(file.Packed), CompressionMode.Decompress);
        await plain.CopyToAsync(response.Body, http.RequestAborted);
    }

    private static WebFiles Read(Assembly assembly) => new(
        from name in assembly.GetManifestResourceNames()
        where name.StartsWith(Folder, StringComparison.Ordinal)
        select KeyValuePair.Create(name[Folder.Length..], Bytes(assembly, name)),
        Bytes(assembly, "NotBuilt.html"));

    private static byte[] Bytes(Assembly assembly, string name)
    {
        using var stream = assembly.GetManifestResourceStream(name)!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }

    private sealed class WebFile(string name, byte[] packed)
    {
        public byte[] Packed => packed;

        public string ETag { get; } = $"\"{Convert.ToHexStringLower(SHA256.HashData(packed))[..32]}\"";

        public string ContentType { get; } = Path.GetExtension(name) switch
        {
            ".html" => "text/html; charset=utf-8",
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "application/octet-stream",
        };
    }
}
