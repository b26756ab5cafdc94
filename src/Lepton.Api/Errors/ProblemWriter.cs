using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Http;

namespace Lepton.Api.Errors;

/// <summary>Writes an error as <c>application/problem+json</c> with the trace id of the request.</summary>
internal static class ProblemWriter
{
    public const string MediaType = "application/problem+json";

    private static readonly object s_code = new(), s_hidden = new();

    public static Task Write(HttpContext context, LeptonException exception)
    {
        context.Items[s_hidden] = exception is { Problem.Status: 404, InnerException: UnauthorizedAccessException };
        return Write(context, exception.Problem);
    }

    /// <summary>Was "not found" answered for something that is there, and not the caller's?</summary>
    public static bool HasHidden(HttpContext context) => context.Items[s_hidden] is true;

    public static async Task Write(HttpContext context, Problem problem)
    {
        var response = context.Response;
        context.Items[s_code] = problem.Code;
        response.StatusCode = problem.Status;
        response.ContentType = MediaType;
        response.ContentLength = null;
        response.Headers.CacheControl = "no-store";
        if (RetryAfterOf(problem) is { } seconds) response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        var body = problem with { TraceId = TraceIdOf(context), RetryAfterSeconds = RetryAfterOf(problem) };
        if (HttpMethods.IsHead(context.Request.Method)) return;
        await response.Body.WriteAsync(JsonSerializer.SerializeToUtf8Bytes(body, LeptonJson.Default.Problem), context.RequestAborted);
    }

    /// <summary>Code of the error that was answered; null: none was.</summary>
    public static string? CodeOf(HttpContext context) => context.Items[s_code] as string;

    public static string TraceIdOf(HttpContext context) => Activity.Current?.TraceId.ToString() ?? context.TraceIdentifier;

    /// <summary>Every 429 and 503 says when to come again; 1 s where nobody knows better.</summary>
    private static int? RetryAfterOf(Problem problem) => problem.Status switch
    {
        429 or 503 => problem.RetryAfterSeconds ?? 1,
        403 => problem.RetryAfterSeconds,
        _ => null,
    };
}
