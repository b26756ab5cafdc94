namespace Lepton.Identity;

/// <summary>What an invitation does at the start of a machine that may have joined before.</summary>
public static class Joining
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The papers that the invitation gives. One that was used by this very machine changes nothing, so it may stand in a unit file for ever. A
    /// machine without papers asks until the region answers; one that has some tries once, and goes on with them when nothing comes of it.
    /// </summary>
    /// <param name="invitation">Good for one machine.</param>
    /// <param name="name">Who joins.</param>
    /// <param name="known">Papers from before; null: none.</param>
    /// <param name="time">The clock.</param>
    /// <param name="log">Told what stands in the way, each thing once.</param>
    /// <param name="cancel">Gives up.</param>
    /// <param name="entry">How a region or witness stands in the fleet.</param>
    /// <exception cref="IdentityRefusedException">The region refuses, and there are no other papers.</exception>
    public static async Task<Papers> PapersBy(Invitation invitation, MachineName name, Papers? known, TimeProvider time, Action<string> log, CancellationToken cancel, FleetEntry? entry = null)
    {
        if (known?.Text.JoinedBy == Invitation.HashOf(invitation.Secret)) return known;
        using var key = new OwnKey();
        var said = "";
        while (true)
        {
            try
            {
                if (invitation.Role != name.Role) throw new IdentityRefusedException($"This invitation is for a {Word(invitation.Role)}, not for a {Word(name.Role)}.", "Ask for another one.");
                return await JoinClient.Join(invitation, name.Node ?? name.Region, key, cancel, entry);
            }
            catch (IOException silent)
            {
                if (said != silent.Message) log($"It waits to join: {said = silent.Message}");
                if (known is not null) return known;
            }
            catch (IdentityRefusedException refused) when (known is not null)
            {
                log($"{refused.Whole} The machine continues with the certificate that it has.");
                return known;
            }

            await Task.Delay(s_pause, time, cancel);
        }
    }

    private static string Word(MachineRole role) => role.ToString().ToLowerInvariant();
}
