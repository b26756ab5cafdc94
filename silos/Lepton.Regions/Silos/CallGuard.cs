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

/// <summary>Notes the changes that a program asks of a grain directly, past the API and its audit.</summary>
/// <remarks>They have no name. The <see cref="GatewayGuard"/> has noted whose key opened the connection.</remarks>
internal sealed class CallGuard(IServiceProvider services, RegionConfiguration region) : IIncomingGrainCallFilter
{
    // The audit log asks grains, and those have this filter.
    private readonly Lazy<IAuditLog> _audit = new(services.GetRequiredService<IAuditLog>);

    /// <summary>A call does not tell its machine. The note of its connection does.</summary>
    private readonly string _from = region.PrivateGateway is null ? $"{IPAddress.Loopback}" : "";

    public Task Invoke(IIncomingGrainCallContext context) =>
        IsFromOutside(context) && ChangeOf(context.Request) is { } change and not AgentBeat
        && !RegionCalls.IsOfRegion(change)
            ? Run(context, change)
            : context.Invoke();

    /// <summary>For Orleans the REST API of a silo is a client too. It notes its calls itself.</summary>
    private static bool IsFromOutside(IIncomingGrainCallContext call) =>
        call.SourceId is { } source && source.IsClient() && !source.Key.AsSpan().StartsWith("hosted-"u8);

    private async Task Run(IIncomingGrainCallContext call, Message change)
    {
        var code = ProblemCodes.Internal;
        try
        {
            await call.Invoke();
            code = (call.Result as Refused)?.Code.Problem();
        }
        finally
        {
            var status = code is null ? 200 : ProblemCodes.StatusOf(code);
            _audit.Value.Add(new AuditNote(null, _from, change.GetType().Name, $"{call.TargetId.Key}", status, code));
        }
    }

    /// <summary>The message that a call brings; null: none, or it only asks.</summary>
    private static Message? ChangeOf(IInvokable request)
    {
        for (var i = 0; i < request.GetArgumentCount(); i++)
        {
            if (request.GetArgument(i) is Message message) return IsQuestion(message) ? null : message;
        }

        return null;
    }

    /// <summary>What is not known to change nothing counts as a change.</summary>
    private static bool IsQuestion(Message message) => message is
        AskKeys or AskSecrets or AskRegion or AskQueues or AskWaiting or AskOverlay or AskOutlook or AskSeat
        or AskCoordinator or AskPlanInputs or AskReport or AskMoves or ExplainTask
        or DescribeJob or DescribeTask or DescribeNode or DescribeService or DescribeMirror
        or TakeSettings { IsTrial: true };
}
