using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Identity;

namespace Lepton.Api.SignIn;

/// <summary>A command line that waits until somebody approves it in a browser.</summary>
/// <param name="Code">Shown on both sides, so that a person sees that they belong together.</param>
/// <param name="Secret">Only the command line has it, and needs it to hear the answer.</param>
/// <param name="Name">What it says of itself.</param>
/// <param name="From">The network address that it came from.</param>
internal sealed record SignInRequest(string Code, string Secret, string Name, string From);

/// <summary>Those that wait, for a few minutes each.</summary>
internal sealed class SignInRequests(ISignInNotes notes)
{
    private const int SecretLength = 43;

    /// <summary>Without vowels, so that no words come out, and without what looks alike.</summary>
    private const string CodeLetters = "BCDFGHJKLMNPQRSTVWXZ";

    /// <summary>Null: too many wait already.</summary>
    public async Task<SignInRequest?> Add(string name, IPAddress? from)
    {
        var secret = RandomNumberGenerator.GetString("0123456789abcdefghjkmnpqrstvwxyz", SecretLength);
        var code = RandomNumberGenerator.GetString(CodeLetters, 8).Insert(4, "-");
        var request = new SignInRequest(code, secret, name, $"{from}");
        var isAdded = await notes.Add($"request/{code}", JsonSerializer.Serialize(request), CallerNetwork.Of(from));
        return isAdded ? request : null;
    }

    /// <summary>Null: none waits under this code, or it has its answer.</summary>
    public async Task<SignInRequest?> WithCode(string code) =>
        await Find(code.Trim().ToUpperInvariant()) is { } request && await notes.Read($"answer/{request.Code}") is null
            ? request
            : null;

    /// <summary>False: it has another answer already.</summary>
    public Task<bool> Answer(SignInRequest request, SignInAnswer answer) =>
        notes.Add($"answer/{request.Code}", JsonSerializer.Serialize(answer, LeptonJson.Default.SignInAnswer), null);

    /// <summary>Whoever waits hears the answer once. Null: nothing waits under this code and secret.</summary>
    public async Task<SignInAnswer?> Poll(string code, string secret)
    {
        if (await Find(code) is not { } request || !AreSame(request.Secret, secret)) return null;
        if (await notes.Take($"answer/{code}") is not { } answer) return new() { State = SignInAnswer.Waiting };
        await notes.Take($"request/{code}");
        return JsonSerializer.Deserialize(answer, LeptonJson.Default.SignInAnswer);
    }

    private async Task<SignInRequest?> Find(string code) =>
        await notes.Read($"request/{code}") is { } text ? JsonSerializer.Deserialize<SignInRequest>(text) : null;

    private static bool AreSame(string secret, string shown) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(shown));
}
