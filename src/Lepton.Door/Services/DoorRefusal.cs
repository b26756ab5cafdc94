using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>An answer of the proxy itself, in the form of the API's errors.</summary>
internal sealed class DoorRefusal(int status, string code, string detail, string? hint = null) : Exception(detail)
{
    public int Status => status;

    public static DoorRefusal Busy(string detail) =>
        new(StatusCodes.Status429TooManyRequests, "Busy", detail, "Try again, or raise replicas.max.");

    public static DoorRefusal NotFound(string service) => new(
        StatusCodes.Status404NotFound,
        "NotFound",
        $"There is no service {service} that this caller may use.",
        "`lepton services` lists them.");

    public async Task Write(HttpContext context)
    {
        var response = context.Response;
        response.Clear();
        (response.StatusCode, response.ContentType) = (status, "application/problem+json");
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
        if (status is 429 or 503) response.Headers.RetryAfter = "1";
        if (status == StatusCodes.Status401Unauthorized) response.Headers.WWWAuthenticate = "Bearer";
        if (HttpMethods.IsHead(context.Request.Method)) return;
        await using (var json = new Utf8JsonWriter(response.BodyWriter))
        {
            json.WriteStartObject();
            json.WriteString("title", Microsoft.AspNetCore.WebUtilities.ReasonPhrases.GetReasonPhrase(status));
            json.WriteNumber("status", status);
            json.WriteString("detail", Message);
            json.WriteString("code", code);
            if (hint is not null) json.WriteString("hint", hint);
            json.WriteEndObject();
        }

        await response.BodyWriter.FlushAsync();
    }
}
