using System.Text.Json;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>An answer of the proxy itself, in the form of the API's errors.</summary>
internal sealed class DoorRefusal(int status, string code, string detail, string? hint = null) : Exception(detail)
{
    public int Status => status;

    public long RetryAfterSeconds { get; init; } = 1;

    /// <summary>The silo is starting or stopping, so another region may take the request.</summary>
    public bool IsAway { get; init; }

    public static DoorRefusal Busy(string detail) =>
        new(StatusCodes.Status429TooManyRequests, "Busy", detail, "Try again, or raise replicas.max.");

    public static DoorRefusal NotFound(string service) => new(
        StatusCodes.Status404NotFound,
        "NotFound",
        $"There is no service {service} that this caller may use.",
        "`lepton services` lists them.");

    public static DoorRefusal NotListed(RegionId region) =>
        new(503, "StoreUnavailable", $"Region {region} cannot list its services now.") { IsAway = true };

    /// <param name="path">The path to use in the other regions.</param>
    public static DoorRefusal Misdirected(ServiceDefinition service, IDoorRegion here, string path)
    {
        var addresses = service.Residency!.Regions.Select(here.AddressOf).OfType<Uri>()
            .Select(region => new Uri(region, path).AbsoluteUri);
        return new DoorRefusal(
            StatusCodes.Status421MisdirectedRequest,
            "ResidencyForbids",
            $"Requests for service {service.Service} may be in {service.Residency}; this is {here.Self}.",
            $"Use {string.Join(" or ", addresses)}");
    }

    /// <param name="isForOpenAI">Adds the member <c>error</c>, which OpenAI's clients show.</param>
    public async Task Write(HttpContext context, bool isForOpenAI = false)
    {
        var response = context.Response;
        response.Clear();
        (response.StatusCode, response.ContentType) = (status, "application/problem+json");
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
        if (IsAway) response.Headers[ReplicaProtocol.NotStartedHeader] = ReplicaProtocol.Away;
        if (status is 429 or 503) response.Headers.RetryAfter = $"{RetryAfterSeconds}";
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
            if (isForOpenAI) WriteError(json);
            json.WriteEndObject();
        }

        await response.BodyWriter.FlushAsync();
    }

    private void WriteError(Utf8JsonWriter json)
    {
        json.WriteStartObject("error");
        json.WriteString("message", hint is null ? Message : $"{Message} {hint}");
        json.WriteString("type", status switch
        {
            401 => "authentication_error",
            429 => "rate_limit_error",
            >= 500 => "server_error",
            _ => "invalid_request_error",
        });
        json.WriteNull("param");
        json.WriteString("code", JsonNamingPolicy.SnakeCaseLower.ConvertName(code));
        json.WriteEndObject();
    }
}
