using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Asks the REST API of another region in the name of one caller.</summary>
internal sealed class PeerAsker(
    Caller caller,
    SignedIn? signedIn,
    RegionDirectory directory,
    TimeProvider time,
    ServerSettings settings)
{
    /// <summary>A list may take this long, as a person waits for it.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>A call that changes the records of many tasks may take this long.</summary>
    public static readonly TimeSpan LongTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Asks a region, within <see cref="Timeout"/> unless another limit is given.</summary>
    /// <remarks>
    /// The other region judges the caller by the key that it is shown. Without sign-in it takes everybody for an
    /// operator, so it is asked for operators only.
    /// </remarks>
    public async Task<T> Ask<T>(
        RegionId region,
        Func<ILepton, CancellationToken, Task<T>> ask,
        CancellationToken cancel,
        TimeSpan? patience = null)
    {
        var limitOfAnswer = patience ?? Timeout;
        if (signedIn is null && !caller.IsOperator)
        {
            throw MachineAsker.Unreachable(
                region, $"its lists cannot be read in the name of {caller.Name} of team {caller.Team}");
        }

        using var limit = new CancellationTokenSource(limitOfAnswer, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
        try
        {
            if (signedIn is null && settings.IntroduceTo is { } introduce && !await introduce(region, either.Token))
            {
                throw MachineAsker.Unreachable(region, $"it has not taken the key of {directory.Self}");
            }

            var token = signedIn?.Token ?? (settings.OwnToken is { } own ? await own(either.Token) : null);
            return await ask(settings.Peers(directory.EndpointOf(region), token), either.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw MachineAsker.Unreachable(region, $"no answer within {limitOfAnswer.TotalSeconds:0} s");
        }
        catch (StoreUnavailableException e)
        {
            throw MachineAsker.Unreachable(region, e.Message);
        }
        catch (LeptonException e) when (e.Problem.Status == 401)
        {
            // A new key may not have arrived there yet, and the key of a region's owner counts in that region only.
            throw MachineAsker.Unreachable(region, $"it does not accept the key of {caller.Name}: {e.Message}");
        }
        catch (LeptonException e) when (e.Code is ProblemCodes.ServerUnreachable or ProblemCodes.UnexpectedAnswer)
        {
            throw MachineAsker.Unreachable(region, e.Message);
        }
    }
}
