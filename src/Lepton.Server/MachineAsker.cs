using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Asks a machine anywhere in the fleet and turns every reply that is not the wanted one into an error a person can act on.</summary>
internal sealed class MachineAsker(HolderGateway gateway)
{
    private static readonly TimeSpan s_retryAfter = TimeSpan.FromSeconds(2);

    /// <summary>Who holds the buddy jobs of each region that has any.</summary>
    public Task<ImmutableArray<Holding>> Holdings() => gateway.Known();

    /// <summary>The region that serves a job: its owner, or a stand-in.</summary>
    public async Task<RegionId> HolderOf(JobId job) => job.IsBuddy() ? (await Holdings()).HolderOf(job) : job.Owner;

    /// <exception cref="LeptonException">Refused, busy, or no answer.</exception>
    public async Task<T> Ask<T>(Address to, Message message, CancellationToken cancel)
        where T : Reply => Expect<T>(to, message, await AskHolder(to, message, cancel));

    /// <exception cref="LeptonException">The reply is of another type.</exception>
    public static T Expect<T>(Address to, Message message, Reply reply)
        where T : Reply =>
        reply switch
        {
            T wanted => wanted,
            Refused refused => throw Of(refused),
            Busy busy => throw LeptonException.Of(
                ProblemCodes.Busy,
                $"Region {to.Region} has too many pending requests to accept more.",
                "Ask again after the given time.",
                retryAfter: busy.RetryAfter),
            Unanswered silent => throw Unreachable(to.Region, silent.Why),
            Stale stale => throw LeptonException.Of(
                ProblemCodes.Stale,
                $"{stale.What} {stale.Given} is older than {stale.Known}.",
                "Read it again, then decide again."),
            var other => throw LeptonException.Of(ProblemCodes.Internal, $"{to} answered {message.GetType().Name} with {other.GetType().Name}."),
        };

    /// <summary>Null when the machine says that there is no such thing.</summary>
    public async Task<T?> Find<T>(Address to, Message message, CancellationToken cancel)
        where T : Reply
    {
        try
        {
            return await Ask<T>(to, message, cancel);
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.NotFound)
        {
            return null;
        }
    }

    /// <summary>Null when no answer came or it was refused: for what makes a picture better but not right.</summary>
    public async Task<T?> Try<T>(Address to, Message message, CancellationToken cancel)
        where T : Reply => await gateway.Ask(to, message, cancel) as T;

    /// <summary>Says whether a job exists. A repeated submit gets its first answer, whatever the fleet is now.</summary>
    public async Task<bool> KnowsJob(JobId job, CancellationToken cancel) =>
        await Try<JobDescription>(Address.Of(job), new DescribeJob(job), cancel) is not null;

    public static LeptonException Unreachable(RegionId region, string why) => LeptonException.Of(
        ProblemCodes.RegionUnreachable,
        $"Region {region} does not answer: {why}",
        $"Wait until {region} is back, or look at `lepton regions`; other regions continue.",
        retryAfter: s_retryAfter);

    /// <summary>An activation from an earlier holding refuses one message, and leaves. The next one answers.</summary>
    public async Task<Reply> AskHolder(Address to, Message message, CancellationToken cancel)
    {
        var reply = await gateway.Ask(to, message, cancel);
        return reply is Refused { Code: RefusalCode.RegionUnreachable } && BuddyRoutes.FollowsHolder(to, message)
            ? await gateway.Ask(to, message, cancel)
            : reply;
    }

    private static LeptonException Of(Refused refused) => LeptonException.Of(
        refused.Code.Problem(),
        refused.Text,
        refused.Hint,
        retryAfter: refused.Code is RefusalCode.StoreUnavailable or RefusalCode.RegionUnreachable
            ? s_retryAfter
            : null);
}
