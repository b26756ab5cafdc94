using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Lepton.Api.Errors;

/// <summary>No error of the API leaves without a body that says what is wrong and what to do; none shows a stack trace.</summary>
internal sealed class ProblemMiddleware(RequestDelegate next, ILogger<ProblemMiddleware> log)
{
    private static readonly Action<ILogger, string, Exception?> s_truncated =
        LoggerMessage.Define<string>(LogLevel.Warning, default, "A response was truncated: {Why}");

    public async Task InvokeAsync(HttpContext context)
    {
        try
        {
            await next(context);
        }
        catch (Exception e) when (!context.Response.HasStarted && IsOurs(context, e))
        {
            if (context.RequestAborted.IsCancellationRequested) return;
            await ProblemWriter.Write(context, Translate(context, e));
            return;
        }
        catch (IOException broken) when (context.Response.HasStarted)
        {
            // The caller sees a truncated response, and its next request gets the reason.
            if (!context.RequestAborted.IsCancellationRequested) s_truncated(log, broken.Message, null);
            context.Abort();
            return;
        }

        if (IsApi(context) && !context.Response.HasStarted && IsBare(context.Response))
        {
            await ProblemWriter.Write(context, OfStatus(context, context.Response.StatusCode));
        }
    }

    /// <summary>An error without a word. A range that cannot be given comes with the type of what has it.</summary>
    private static bool IsBare(HttpResponse response) =>
        response is { StatusCode: >= 400, ContentLength: null or 0, ContentType: null } or { StatusCode: 416 };

    private static bool IsApi(HttpContext context) => context.Request.Path.StartsWithSegments("/api");

    /// <summary>Parameters are read before the filters of a route begin, so a wrong one comes here from every route.</summary>
    private static bool IsOurs(HttpContext context, Exception e) =>
        e is LeptonException or BadHttpRequestException || IsApi(context);

    private LeptonException Translate(HttpContext context, Exception e)
    {
        switch (e)
        {
            case LeptonException known:
                return known;
            case BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge } large:
                return IsApi(context) ? BodyReader.TooLarge() : LeptonException.Of(ProblemCodes.TooLarge, large.Message);
            case BadHttpRequestException { StatusCode: StatusCodes.Status408RequestTimeout }:
                return new LeptonException(new Problem
                {
                    Code = ProblemCodes.BadParameter,
                    Title = "Too slow",
                    Status = StatusCodes.Status408RequestTimeout,
                    Detail = "The body came too slowly: at least 240 bytes a second are expected.",
                    Hint = "Send the body at once. The connection may be bad.",
                });
            case BadHttpRequestException bad:
                return LeptonException.Of(
                    ProblemCodes.BadParameter,
                    Plain(bad.Message),
                    IsApi(context)
                        ? "See /openapi/v1.json for the parameters and their types."
                        : "This route is for Lepton's own programs. The caller may be of another version.");
            default:
                var trace = ProblemWriter.TraceIdOf(context);
                log.LogError(e, "{Method} {Path} failed; trace {Trace}", context.Request.Method, context.Request.Path, trace);
                return LeptonException.Of(
                    ProblemCodes.Internal,
                    $"The server failed with {e.GetType().Name}.",
                    $"This is a fault of the server: its log has the details under trace {trace}.");
        }
    }

    /// <summary>
    /// <c>Failed to bind parameter "Nullable&lt;int&gt; limit" from "x".</c> and
    /// <c>Required parameter "long offset" was not provided from query string.</c> in words for whoever wrote the address.
    /// </summary>
    private static string Plain(string message)
    {
        var parts = message.Split('"');
        var isMissing = message.StartsWith("Required parameter ", StringComparison.Ordinal);
        if (parts.Length < (isMissing ? 3 : 4)) return message;
        if (!isMissing && !message.StartsWith("Failed to bind parameter ", StringComparison.Ordinal)) return message;
        var name = parts[1].Split(' ')[^1];
        var asked = char.ToLowerInvariant(name[0]) + name[1..];
        if (isMissing) return $"The parameter '{asked}' is missing.";
        var what = parts[1].Contains("bool", StringComparison.Ordinal) ? "true or false" : parts[1].Contains("int", StringComparison.Ordinal) || parts[1].Contains("long", StringComparison.Ordinal) ? "a whole number" : "what it takes";
        return $"{asked} '{string.Join('"', parts[3..^1])}' is not {what}.";
    }

    private static LeptonException OfStatus(HttpContext context, int status) => status switch
    {
        404 => LeptonException.Of(
            ProblemCodes.NotFound,
            $"There is no {context.Request.Path}.",
            "See /openapi/v1.json for what there is."),
        405 => LeptonException.Of(
            ProblemCodes.MethodNotAllowed,
            $"{context.Request.Path} does not take {context.Request.Method}; it takes {context.Response.Headers.Allow}.",
            "See /openapi/v1.json."),
        415 => LeptonException.Of(
            ProblemCodes.UnsupportedMediaType,
            $"Content-Type '{context.Request.ContentType}' is not accepted here.",
            "Send application/json."),
        416 => new LeptonException(new Problem
        {
            Code = ProblemCodes.BadParameter,
            Title = "Range not satisfiable",
            Status = status,
            Detail = $"Range '{context.Request.Headers.Range}' begins after the end: there is "
                + $"{context.Response.Headers.ContentRange}.",
            Hint = "The transfer may already be complete.",
        }),
        _ => new LeptonException(new Problem
        {
            Code = ProblemCodes.BadParameter,
            Title = "Refused",
            Status = status,
            Detail = $"{context.Request.Method} {context.Request.Path} was refused with status {status}.",
            Hint = "See /openapi/v1.json.",
        }),
    };
}
