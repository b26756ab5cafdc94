using System.Collections.Frozen;
using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Identity;
using Microsoft.AspNetCore.Http;

namespace Lepton.Api.Guarding;

/// <summary>Returns the open share of the silo's congestion window, from 0 to 1.</summary>
internal delegate double OpenShare();

/// <summary>Returns false once the server has begun to stop.</summary>
internal delegate bool TakesCalls();

/// <summary>Refuses lists and new viewers first, and then submits, so that the silo keeps renewing leases.</summary>
/// <remarks>A refusal throws nothing and reads neither key nor body, so it costs far less than the request.</remarks>
internal sealed class LoadShedding(RequestDelegate next, SubmitGate submits, OpenShare window)
{
    public const int MostLists = 128;

    /// <summary>A few lists are always served, so that an operator can look for the cause.</summary>
    public const int LeastLists = 4;

    private static readonly FrozenSet<string> s_lists = Paths(
        "jobs", "tasks", "nodes", "devices", "events", "history", "cost", "feedback", "compare", "audit", "watch",
        "schedules");

    private static readonly FrozenSet<string> s_submits = Paths("tasks", "tasks:validate");
    private static readonly Problem s_noList = Refusal("lists and viewers", seconds: 2);
    private static readonly Problem s_noSubmit = Refusal("submits", seconds: 1);

    private int _lists;

    /// <summary>The upper half of the window belongs to lists, unless submits need it.</summary>
    private int ListLimit => submits.Inside * 2 > SubmitLimit
        ? LeastLists
        : Math.Max(LeastLists, (int)(MostLists * ((2 * window()) - 1)));

    private int SubmitLimit => (int)(LeptonApi.MostSubmits * Math.Min(1, 2 * window()));

    public Task InvokeAsync(HttpContext context)
    {
        // Another region has admitted its caller already.
        if (context.Features.Get<MachineName>() is { Role: MachineRole.Region }) return next(context);
        var (method, path) = (context.Request.Method, context.Request.Path.Value?.TrimEnd('/') ?? "");
        if (HttpMethods.IsGet(method) && s_lists.Contains(path)) return List(context);
        var isShed = HttpMethods.IsPost(method) && s_submits.Contains(path) && submits.Inside >= SubmitLimit;
        return isShed ? ProblemWriter.Write(context, s_noSubmit) : next(context);
    }

    /// <summary>A request counts until its response starts, so neither a viewer nor a slow reader blocks.</summary>
    private async Task List(HttpContext context)
    {
        var counts = 1;
        try
        {
            var isShed = Interlocked.Increment(ref _lists) > ListLimit;
            context.Response.OnStarting(Leave);
            await (isShed ? ProblemWriter.Write(context, s_noList) : next(context));
        }
        finally
        {
            await Leave();
        }

        Task Leave()
        {
            Interlocked.Add(ref _lists, -Interlocked.Exchange(ref counts, 0));
            return Task.CompletedTask;
        }
    }

    private static FrozenSet<string> Paths(params string[] names) =>
        names.Select(name => $"{LeptonApi.Prefix}/{name}").ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    private static Problem Refusal(string what, int seconds) => LeptonException.Of(
        ProblemCodes.Busy,
        $"The silo is overloaded, and refuses further {what}. Running tasks continue.",
        "Try again in a moment, and send fewer requests at a time.",
        retryAfter: TimeSpan.FromSeconds(seconds)).Problem;
}
