using System.Collections.Immutable;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Regions.Tunnels;

/// <summary>Answers agents about the working files that they hold, and gives those files to other regions.</summary>
internal static class HeldEndpoints
{
    public static void MapHeldFiles(this IEndpointRouteBuilder app)
    {
        var group = app.MapGroup("/").AddEndpointFilter(DataProblems.Translate).ExcludeFromDescription();
        group.MapPost(HeldAsk.Route, Ask);
        group.MapMethods(HeldAsk.FileRoute, [HttpMethods.Get, HttpMethods.Head], Read);
    }

    private static async Task<IResult> Ask(
        HttpContext http, RegionDirectory directory, IRegionGateway gateway, WorkingFileSpace space)
    {
        var (services, cancel) = (http.RequestServices, http.RequestAborted);
        var ask = await JsonSerializer.DeserializeAsync(http.Request.Body, HeldJson.Default.HeldAsk, cancel)
            ?? throw new ArgumentException("The body is null.");
        var (node, machine) = (new NodeId(directory.Self, ask.Node), http.Features.Get<MachineName>());
        if (machine is not null && (machine.Role != MachineRole.Node || $"{machine}" != $"{node}"))
        {
            return Results.Problem($"{machine} may not speak for {node}.", statusCode: StatusCodes.Status403Forbidden);
        }

        var hasBucket = services.GetService<DirectReads>() is { HasBucket: true };
        var refusal = ask.Upload is { } upload ? space.Refusal(ask.Node, upload, hasBucket) : null;
        var claims = machine is null ? null : services.GetRequiredService<NodeClaims>();
        if (ask is { Attempt: { } attempt, Files: { } files })
        {
            refusal ??= await Tell(new WorkingFilesMoved(attempt, node, Checked(files)), claims, gateway, cancel);
        }
        else if (ask is { Attempt: { } ended, Outputs: { } outputs })
        {
            var stored = Checked(outputs).RemoveAll(output => output.Held is not null);
            refusal ??= await Tell(new ResultsLeft(ended, node, stored, ask.Checkpoint), claims, gateway, cancel);
        }

        var deleted = await DeletedJobs.Among(ask.Jobs ?? [], gateway, cancel);
        var answer = new HeldAnswer
        {
            Refusal = refusal,
            Deleted = [.. deleted.Select(job => new DeletedJob(job.Key, job.Value.Words))],
        };
        return Results.Json(answer, HeldJson.Default.HeldAnswer);
    }

    private static ImmutableArray<ArtifactRef> Checked(ArtifactRef[] files) =>
        files.Any(file => file?.Name is null || file.Sha256 is null)
            ? throw new ArgumentException("A file has no name or no hash.")
            : [.. files];

    /// <summary>The node is to repeat only what may count later.</summary>
    private static async Task<string?> Tell(
        ResultsLeft left, NodeClaims? claims, IRegionGateway gateway, CancellationToken cancel)
    {
        if (claims is not null) left = await claims.Judge(left, cancel);
        var reply = await gateway.Ask(Address.Of(left.Attempt.Task), left, cancel);
        return reply is Ack or Refused { Code: RefusalCode.NotFound }
            ? null
            : $"region {left.Attempt.Task.Owner} has not recorded the files of {left.Attempt} yet";
    }

    private static async Task<string?> Tell(
        WorkingFilesMoved moved, NodeClaims? claims, IRegionGateway gateway, CancellationToken cancel)
    {
        if (claims is not null)
        {
            if (!await claims.AreTrue(moved, cancel)) return $"{moved.Node} has not uploaded all that it names";
            moved = moved with { Files = NodeClaims.Doubted(moved.Files, moved.Node, moved.Attempt) };
        }

        return await gateway.Ask(Address.Of(moved.Attempt.Task), moved, cancel) switch
        {
            Ack => null,
            Refused refused => refused.Text,
            _ => $"region {moved.Attempt.Task.Owner} has not recorded the files of {moved.Attempt} yet",
        };
    }

    /// <summary>The answer 204 says that the store has the file.</summary>
    private static async Task<IResult> Read(
        string node, string sha256, string job, int index, int attempt, long size, bool unproven, bool storeOnly,
        HttpContext http, RegionDirectory directory, HeldContents contents)
    {
        if (http.Features.Get<MachineName>() is { Role: MachineRole.Node } machine)
        {
            return Results.Problem($"{machine} may not read held files.", statusCode: StatusCodes.Status403Forbidden);
        }

        var place = new HeldPlace(new(directory.Self, node), "", RunningAttempt.IdOf(job, index, attempt))
        {
            IsUnproven = unproven,
        };
        Sha256Hex.Require(sha256);
        if (await contents.IsStored(place, sha256, http.RequestAborted)) return Results.NoContent();
        if (storeOnly) return Results.Problem("The store does not have it.", statusCode: StatusCodes.Status404NotFound);
        var content = await contents.FromNode(place, sha256, size, http.RequestAborted);
        return Results.Stream(content, "application/octet-stream", enableRangeProcessing: true);
    }
}
