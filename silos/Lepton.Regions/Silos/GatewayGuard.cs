using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Text;
using Lepton.Api;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Regions.SignIn;
using Microsoft.AspNetCore.Connections;

namespace Lepton.Regions.Silos;

/// <summary>
/// Guards the Orleans ports of a region where callers sign in. Whoever is in may speak to every grain, so only these
/// come in: at the gateway whoever shows the key of an admin; and programs of root, or of the user who runs the silo,
/// that show no key. Whoever shows another key is sent to the REST API.
/// </summary>
/// <remarks>
/// A call does not tell who sent it, so the connection is judged, as long as it is open. The API judges each request to
/// <see cref="ApiGrain"/> as well. At the private address everybody needs a key: a program of root may only pass a
/// connection on.
/// </remarks>
internal sealed class GatewayGuard(
    GrainKeys keys, OwnerKey owner, IAuditLog audit, RegionConfiguration region, RegionGateways gateways)
{
    private const string NotOwner =
        $"{LocalCaller.Rule} If it is yours, use the token of the owner's link that it has printed as the key.";

    private static readonly TimeSpan s_speakWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_judgeEvery = TimeSpan.FromSeconds(1);

    /// <summary>Between silos of one machine, where nobody shows a key.</summary>
    public static Task AtSiloPort(ConnectionContext connection, ConnectionDelegate next) =>
        IsOwners(connection) ? next(connection) : Task.CompletedTask;

    /// <summary>Where nobody signs in, only the owner comes in. Any key but that of the link says nothing.</summary>
    public static async Task AtOwnersGateway(ConnectionContext connection, ConnectionDelegate next, RegionGateways own)
    {
        using var limit = new CancellationTokenSource(s_speakWithin);
        var said = await TakeLine(connection.Transport.Input, limit.Token);
        var isOwner = IsOwners(connection) || OwnerLink.Admits(said?[GatewayPass.Show.Length..].Trim());
        if (IsQuestion(said))
        {
            await Answer(connection, isOwner ? own.Answer(null, false) : new(NotOwner, null), limit.Token);
        }
        else if (isOwner)
        {
            await next(connection);
        }
    }

    public async Task AtGateway(ConnectionContext connection, ConnectionDelegate next)
    {
        using var limit = new CancellationTokenSource(s_speakWithin);
        var said = await TakeLine(connection.Transport.Input, limit.Token);
        var key = said?[GatewayPass.Show.Length..].Trim();
        var isPrivate = region.PrivateGateway is not null && !region.Gateway.Equals(connection.LocalEndPoint);
        var needsNone = string.IsNullOrEmpty(key) && !isPrivate && IsOwners(connection);
        var verdict = needsNone ? null : await keys.Judge(key, limit.Token);
        if (IsQuestion(said))
        {
            // Whoever is refused here never connects, so the audit log would not know of keys that are tried.
            if (verdict is { Why: not null, IsForApi: false }) audit.Add(Note(connection, verdict));
            var answer = verdict is { IsForApi: false }
                ? new GatewayAnswer(verdict.Why, null)
                : gateways.Answer(verdict?.Why, isPrivate) with { OwnerKey = needsNone ? owner.OfPrograms : null };
            await Answer(connection, answer, limit.Token);
            return;
        }

        if (verdict is not null) audit.Add(Note(connection, verdict));
        if (verdict is { Why: not null }) return;
        var served = next(connection);
        if (verdict is not null) await EndWithKey(connection, key, served);
        await served;
    }

    private static bool IsOwners(ConnectionContext connection) =>
        OwnerGuard.IsOwners(connection.LocalEndPoint, connection.RemoteEndPoint);

    /// <summary>A key that is revoked or expires ends what it has opened.</summary>
    private async Task EndWithKey(ConnectionContext connection, string? key, Task served)
    {
        while (!await TaskWait.EndsWithin(served, s_judgeEvery))
        {
            var verdict = await keys.Judge(key, CancellationToken.None);
            if (verdict.Why is null || ProblemCodes.IsTransient(verdict.Code!)) continue;
            audit.Add(Note(connection, verdict));
            connection.Abort(new ConnectionAbortedException(verdict.Why));
            return;
        }
    }

    private static AuditNote Note(ConnectionContext connection, KeyVerdict verdict)
    {
        var from = (connection.RemoteEndPoint as IPEndPoint)?.Address.ToString() ?? "";
        return new AuditNote(verdict.Who, from, "ConnectToGrains", "", verdict.Status, verdict.Code);
    }

    /// <summary>The line before Orleans speaks; null: there is none. What comes after it is left.</summary>
    private static async Task<string?> TakeLine(PipeReader input, CancellationToken cancel)
    {
        while (true)
        {
            var read = await input.ReadAsync(cancel);
            var bytes = read.Buffer;
            if (!BeginsWithMark(bytes))
            {
                input.AdvanceTo(bytes.Start);
                return null;
            }

            if (bytes.PositionOf((byte)'\n') is { } end)
            {
                var line = Encoding.UTF8.GetString(bytes.Slice(0, end));
                input.AdvanceTo(bytes.GetPosition(1, end));
                return line.Length >= GatewayPass.Show.Length ? line : null;
            }

            input.AdvanceTo(bytes.Start, bytes.End);
            if (read.IsCompleted || bytes.Length > GatewayPass.LongestLine)
            {
                throw new ConnectionAbortedException("What was to be a key has no end.");
            }
        }
    }

    private static bool IsQuestion(string? said) => said?.StartsWith(GatewayPass.Ask, StringComparison.Ordinal) == true;

    /// <summary>Returns when the other end is closed: what was not sent by then would be lost.</summary>
    private static async Task Answer(ConnectionContext connection, GatewayAnswer answer, CancellationToken cancel)
    {
        await connection.Transport.Output.WriteAsync(Encoding.UTF8.GetBytes(answer.Lines()), cancel);
        var input = connection.Transport.Input;
        while (await input.ReadAsync(cancel) is { IsCompleted: false } read) input.AdvanceTo(read.Buffer.End);
    }

    private static bool BeginsWithMark(ReadOnlySequence<byte> bytes)
    {
        Span<byte> first = stackalloc byte[(int)Math.Min(bytes.Length, GatewayPass.Mark.Length)];
        bytes.Slice(0, first.Length).CopyTo(first);
        return !first.IsEmpty && GatewayPass.Mark.StartsWith(first);
    }
}
