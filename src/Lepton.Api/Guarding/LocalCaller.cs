using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Http;

namespace Lepton.Api.Guarding;

/// <summary>Who calls a server without sign-in. The host leaves it in the features of each request.</summary>
internal sealed class LocalCaller
{
    public const string Rule = "This fleet has no sign-in, so it serves only the Unix user who runs it, and root.";

    /// <summary>A browser shows it as JSON, so it has no character that JSON would escape.</summary>
    public const string Remedy =
        "If it is yours, as behind a forwarded port, open the link that lepton up or the silo has printed. "
        + "Programs take the token of that link in LEPTON_TOKEN, or in the header Authorization: Bearer TOKEN. "
        + "To serve other users, enable sign-in.";

    /// <summary>The kernel names the silo's user or root.</summary>
    public static LocalCaller Owner { get; } = new();

    /// <summary>Shows the token of the owner's link, and may have come through a port with another number.</summary>
    public static LocalCaller WithLink { get; } = new();

    /// <summary>Has come over Orleans, whose gateway has judged the connection. With sign-in too.</summary>
    public static LocalCaller AtGateway { get; } = new();

    public static LocalCaller Stranger { get; } = new();

    public static bool IsStranger(HttpContext context) => context.Features.Get<LocalCaller>() == Stranger;

    /// <summary>A stranger may ask for the server's health, and for nothing else.</summary>
    public static LeptonException? Refusal(HttpContext context) =>
        IsStranger(context) && !AsksHealth(context.Request)
            ? LeptonException.Of(ProblemCodes.NotAllowed, Rule, Remedy)
            : null;

    private static bool AsksHealth(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && (request.Path == "/healthz" || request.Path == "/readyz");
}
