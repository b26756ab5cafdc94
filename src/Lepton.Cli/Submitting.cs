using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Server;

namespace Lepton.Cli;

/// <summary>What commands that submit a spec have in common: words for a refusal, and for an answer that never came.</summary>
internal static class Submitting
{
    /// <summary>A key of the region that has the files of the spec, or else of the one that answers.</summary>
    public static async Task<string> NewKey(CommandContext context) =>
        IdempotencyKey.NewFor(context.UploadRegion ?? (await context.Lepton.GetVersionAsync(context.Cancel)).Region);

    /// <summary>The key and the team say which job it would be, unless a residency chooses the owner.</summary>
    public static async Task<(string, string)> InDoubt(CommandContext context, string key, string json)
    {
        var job = IdempotencyKey.Parse(key) is { Owner: { } owner, Text: var text } && !json.Contains("residency", StringComparison.Ordinal)
            && await TeamOf(context) is { } team
            ? $" as {JobIds.FromKey(owner, team, "tasks", text)}"
            : "";
        return ($"it is unknown whether the job was accepted{job}.", $"Submit again with --idempotency-key {key}: it is accepted once, however often it is sent.");
    }

    /// <summary>The server judged JSON that was made here: its lines mean nothing to the author, the fields do.</summary>
    /// <param name="ask">What the server is asked.</param>
    /// <param name="reword">A sentence that begins with a field, as its author knows it; null: by its field.</param>
    public static async Task<T> Judged<T>(Func<Task<T>> ask, Func<string?, string, string>? reword = null)
    {
        try
        {
            return await ask();
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.InvalidSpec && e.Problem.Errors is { Length: > 0 } errors)
        {
            if (reword is not null)
            {
                errors = [.. errors.Select(one => one with { Path = null, Message = reword(one.Path, one.Message) })];
            }

            throw new LeptonException(e.Problem with
            {
                Errors = errors,
                Hint = reword is null ? e.Problem.Hint : null,      // it speaks of the spec, which nobody wrote
                Detail = errors.Length == 1 ? ErrorPrinter.Line(errors[0]) : $"The server refused the spec for {errors.Length} reasons.",
            });
        }
    }

    /// <summary>The caller's team, or null if the server does not say. Without a key it is the default team.</summary>
    private static async Task<TenantId?> TeamOf(CommandContext context)
    {
        if (context.Token is null) return TenantId.Default;
        try
        {
            return new TenantId((await context.Lepton.WhoAmIAsync(context.Cancel)).Team);
        }
        catch (LeptonException)
        {
            return null;        // The submit follows, and reports the problem if it has the same one.
        }
    }
}
