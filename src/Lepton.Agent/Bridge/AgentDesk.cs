using Lepton.Agent.Cluster;
using Lepton.Identity;
using Lepton.Kubernetes.Bridge;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Bridge;

/// <summary>Answers agents. Each learns of the node that its token names, and is admitted as that one only.</summary>
internal sealed partial class AgentDesk(
    AgentTokens tokens, ClusterPicture picture, Reporter reporter, BridgeLink link, string cluster, ILogger log)
    : IDisposable
{
    private const string Bearer = "Bearer ";

    /// <summary>
    /// Anybody in the cluster can ask, and must not be able to flood the API server through the bridge.
    /// </summary>
    private readonly SemaphoreSlim _reviews = new(8);

    public async Task Answer(HttpContext context, CancellationToken stopping)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        try
        {
            var node = context.Request.Query["node"].ToString();
            var uid = await Judge(context.Request, node, ends.Token);
            if (context.Request.Path == BridgeProtocol.Facts) await SendFacts(context.Response, node, uid, ends.Token);
            else await Admit(context, node, ends.Token);
        }
        catch (UnauthorizedAccessException refused)
        {
            await Fail(context.Response, StatusCodes.Status403Forbidden, refused.Message);
        }
        catch (Exception failure) when (failure is IOException or IdentityRefusedException)
        {
            await Fail(context.Response, StatusCodes.Status503ServiceUnavailable, failure.Message);
        }
        catch (OperationCanceledException) when (ends.IsCancellationRequested)
        {
            context.Abort();
        }
    }

    public void Dispose() => _reviews.Dispose();

    private static Task Fail(HttpResponse response, int status, string why)
    {
        if (response.HasStarted) return Task.CompletedTask;
        response.StatusCode = status;
        return response.WriteAsync(why + "\n");
    }

    private async Task<string> Judge(HttpRequest request, string node, CancellationToken cancel)
    {
        var shown = request.Headers.Authorization.ToString();
        if (!shown.StartsWith(Bearer, StringComparison.Ordinal) || shown.Length == Bearer.Length)
        {
            throw new UnauthorizedAccessException("The request has no service account token.");
        }

        await _reviews.WaitAsync(cancel);
        try
        {
            var uid = await tokens.Judge(shown[Bearer.Length..], node, cancel);
            if (picture.Find(node) is not { } known) throw new IOException($"It knows no node {node} in the cluster.");
            return known.Facts.Uid == uid ? uid : throw new UnauthorizedAccessException(
                $"The token is for an earlier node of the name {node}. Delete the agent's pod.");
        }
        finally
        {
            _reviews.Release();
        }
    }

    private async Task SendFacts(HttpResponse response, string node, string uid, CancellationToken cancel)
    {
        while (picture.Find(node) is var (facts, changes) && facts.Uid == uid)
        {
            await response.WriteAsync(facts.ToJson() + "\n", cancel);
            while (true)
            {
                await changes.WaitAsync(BridgeProtocol.SignOfLife, cancel)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancel.ThrowIfCancellationRequested();
                if (changes.IsCompleted) break;
                await response.WriteAsync("\n", cancel);
            }
        }
    }

    private async Task Admit(HttpContext context, string node, CancellationToken cancel)
    {
        if (!reporter.HasTold(node)) throw new IOException($"The region has not heard of {node} yet.");
        var (name, key) = (ClusterNames.NodeOf(cluster, node), context.Request.Query["key"].ToString());
        if (await link.Admit(name, key.Length == 0 ? null : key, cancel) is not { } invitation)
        {
            context.Response.StatusCode = StatusCodes.Status204NoContent;
            return;
        }

        LogAdmitted(log, node, name);
        await context.Response.WriteAsync(invitation + "\n", cancel);
    }

    [LoggerMessage(122, LogLevel.Information, "The agent of {Node} is admitted as {Name}")]
    private static partial void LogAdmitted(ILogger log, string node, string name);
}
