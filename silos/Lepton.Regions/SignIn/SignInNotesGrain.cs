using Lepton.Api.SignIn;
using Lepton.Grains.Placement;
using Orleans;

namespace Lepton.Regions.SignIn;

/// <summary>The calls of <see cref="ISignInNotes"/>, for the silos of one region.</summary>
[Alias("ISignInNotesGrain")]
internal interface ISignInNotesGrain : IGrainWithIntegerKey
{
    [Alias("Add")]
    Task<bool> Add(string key, string text, string? from);

    [Alias("Read")]
    Task<string?> Read(string key);

    [Alias("Take")]
    Task<string?> Take(string key);
}

/// <summary>Holds the sign-ins that are under way at the eldest silo.</summary>
[AtHome]
internal sealed class SignInNotesGrain(TimeProvider time) : Grain, ISignInNotesGrain
{
    private readonly SignInNotes _notes = new(time);

    public Task<bool> Add(string key, string text, string? from) => _notes.Add(key, text, from);

    public Task<string?> Read(string key) => _notes.Read(key);

    public Task<string?> Take(string key) => _notes.Take(key);
}

/// <summary>Gives the API of each silo the notes of that grain.</summary>
internal sealed class SharedSignInNotes(IGrainFactory grains) : ISignInNotes
{
    private ISignInNotesGrain Grain => grains.GetGrain<ISignInNotesGrain>(0);

    public Task<bool> Add(string key, string text, string? from) => Grain.Add(key, text, from);

    public Task<string?> Read(string key) => Grain.Read(key);

    public Task<string?> Take(string key) => Grain.Take(key);
}
