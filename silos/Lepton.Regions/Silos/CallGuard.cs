using System.Net;
using Lepton.Api;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Server;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using Orleans.Serialization.Invocation;

namespace Lepton.Regions.Silos;

/// <summary>
/// Judges each call that carries a key, and notes what programs have changed.
/// So a key that is revoked ends with the next call, and the audit log names who did what over Orleans.
/// </summary>
/// <remarks>
/// Calls of the region itself, of its user's programs and of clients of earlier releases carry none. For those the
/// <see cref="GatewayGuard"/> has judged the connection, and a change is noted without a name.
/// </remarks>
internal sealed class CallGuard(IServiceProvider services, RegionConfiguration region) : IIncomingGrainCallFilter
{
    // What judges a key asks grains, and those have this filter.
    private readonly Lazy<GrainKeys> _keys = new(services.GetRequiredService<GrainKeys>);
    private readonly Lazy<IAuditLog> _audit = new(services.GetRequiredService<IAuditLog>);

    /// <summary>A call does not tell its machine. The note of its connection does.</summary>
    private readonly string _from = region.PrivateGateway is null ? $"{IPAddress.Loopback}" : "";

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (RequestContext.Get(GatewayPass.Carried) is string key)
        {
            RequestContext.Remove(GatewayPass.Carried);     // it would go on with every call that the grain makes
            return Judge(context, key);
        }

        var isProgramsChange = IsFromOutside(context)
            && ChangeOf(context.Request) is { } change and not AgentBeat
            && !RegionCalls.IsOfRegion(change);
        return isProgramsChange ? Run(context, null) : context.Invoke();
    }

    /// <summary>For Orleans the REST API of a silo is a client too. It notes its calls itself.</summary>
    private static bool IsFromOutside(IIncomingGrainCallContext call) =>
        call.SourceId is { } source && source.IsClient() && !source.Key.AsSpan().StartsWith("hosted-"u8);

    private async Task Judge(IIncomingGrainCallContext call, string key)
    {
        var verdict = await _keys.Value.Judge(key, CancellationToken.None);
        if (verdict.Why is not null)
        {
            var method = call.InterfaceMethod;
            Note(verdict.Who, $"{method.DeclaringType?.Name}.{method.Name}", TargetOf(call), verdict.Code);
            throw new UnauthorizedAccessException(verdict.Why);
        }

        await Run(call, verdict.Who);
    }

    private async Task Run(IIncomingGrainCallContext call, ApiCaller? who)
    {
        var change = ChangeOf(call.Request);
        var code = ProblemCodes.Internal;
        try
        {
            await call.Invoke();
            code = (call.Result as Refused)?.Code.Problem();
        }
        finally
        {
            if (change is not null) Note(who, change.GetType().Name, TargetOf(call), code);
        }
    }

    private void Note(ApiCaller? who, string call, string target, string? code) => _audit.Value.Add(new AuditNote(
        who, _from, call, target, code is null ? 200 : ProblemCodes.StatusOf(code), code));

    /// <summary>The message that a call brings; null: none, or it only asks.</summary>
    private static Message? ChangeOf(IInvokable request)
    {
        for (var i = 0; i < request.GetArgumentCount(); i++)
        {
            if (request.GetArgument(i) is Message message) return IsQuestion(message) ? null : message;
        }

        return null;
    }

    /// <summary>What the message is for, where another grain only passes it on.</summary>
    private static string TargetOf(IIncomingGrainCallContext call) =>
        call.Request is var request && request.GetArgumentCount() > 0 && request.GetArgument(0) is Address to
            ? to.Key
            : $"{call.TargetId.Key}";

    /// <summary>What is not known to change nothing counts as a change.</summary>
    private static bool IsQuestion(Message message) => message is
        AskKeys or AskSecrets or AskRegion or AskQueues or AskWaiting or AskOverlay or AskOutlook or AskSeat
        or AskCoordinator or AskPlanInputs or AskReport or AskMoves or ExplainTask
        or DescribeJob or DescribeTask or DescribeNode or DescribeService or DescribeMirror
        or TakeSettings { IsTrial: true };
}
