using Lepton.Hosting;
using Lepton.Identity;

namespace Lepton.Regions.SignIn;

/// <summary>Requires sign-in in a region whose fleet does, whatever the region's own file says.</summary>
/// <remarks>Any region passes its callers' requests on to all others, so one open region would open them all.</remarks>
internal sealed class FleetSignIn(RegionFolder folder)
{
    private readonly TaskCompletionSource<string> _found = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the reason when the region must start again with another sign-in.</summary>
    public Task<string> Found => _found.Task;

    /// <summary>The sign-in with which the region has started.</summary>
    public RegionSignIn? Running { get; private set; }

    /// <summary>Says why callers sign in although no settings require it; null: they do.</summary>
    public string? Note { get; set; }

    /// <summary>The file outlasts a restart, so the region is closed before it hears from another one.</summary>
    private string Marker => Path.Combine(folder.Path, "sign-in-required");

    /// <summary>The configuration with which the region starts.</summary>
    public RegionConfiguration Apply(RegionConfiguration file, RegionIdentity? identity)
    {
        Running = file.SignIn;
        if (file.IsSeatOnly) return file;
        var fleet = (identity is null ? file : file.WithFleet(identity.Fleet.Now)).Fleet;
        var isAlone = fleet.Count(member => !member.SeatOnly) == 1 && identity?.HasJoinedWithSignIn != true;
        if (file.SignIn is { Required: true } || identity?.HasJoinedWithSignIn == true) Remember();
        else if (isAlone && file.SignIn is not null) File.Delete(Marker);
        if (file.SignIn is { Required: true } || !File.Exists(Marker)) return file;
        Note = isAlone
            ? "signIn: callers must sign in as before, because the settings do not mention it. "
                + "To turn sign-in off, write `signIn: {required: false}`."
            : "signIn: callers must sign in although the region file does not say so, because its fleet requires "
                + "that. Add `signIn: {required: true}` to the fleet's settings. To turn sign-in off, stop all "
                + $"regions, and delete {Marker} and the same file of each other region.";
        return file with { SignIn = Running = new() { Issuer = file.SignIn?.Issuer } };
    }

    /// <summary>Another region requires sign-in, and this one does not.</summary>
    public void Adopt()
    {
        Remember();
        Restart("Another region requires sign-in");
    }

    public void Restart(string why) => _found.TrySetResult(why);

    private void Remember()
    {
        if (!File.Exists(Marker)) AtomicFile.Write(Marker, "The fleet of this region requires sign-in.\n");
    }
}
