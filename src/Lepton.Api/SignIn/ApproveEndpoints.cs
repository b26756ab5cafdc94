using Lepton.Api.Errors;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.SignIn;

/// <summary>
/// <c>lepton login</c> without a browser of its own: it asks here and waits, and a person says yes in any browser. So it
/// works over SSH too, where no browser reaches the command line.
/// </summary>
internal static class ApproveEndpoints
{
    private const int LongestName = 80;
    private const int PollSeconds = 2;

    public static void Map(IEndpointRouteBuilder app, IEndpointRouteBuilder api)
    {
        api.MapPost("/sign-ins", Ask).ExcludeFromDescription();
        api.MapPost("/sign-ins/{id}", Poll).ExcludeFromDescription();
        app.MapGet("/sign-in/approve", Show).ExcludeFromDescription();
        app.MapPost("/sign-in/approve", Decide).ExcludeFromDescription();
    }

    private static async Task<IResult> Ask(HttpContext http, ICallers callers, SignInRequests requests)
    {
        var wish = await BodyReader.Read(http.Request, LeptonJson.Default.SignInWish, http.RequestAborted);
        var name = wish.Name.Length > LongestName ? wish.Name[..LongestName] : wish.Name;
        if (await requests.Add(name, http.Connection.RemoteIpAddress) is not { } request)
        {
            throw LeptonException.Of(ProblemCodes.Busy, "Too many sign-ins wait for somebody.", "Try again in a few minutes.", retryAfter: SignInNotes.Life);
        }

        var asked = new SignInAsked
        {
            Id = request.Code,
            Secret = request.Secret,
            Code = request.Code,
            Page = $"/sign-in/approve?code={request.Code}",
            HasIssuer = callers.Issuer is not null,
            ExpiresInSeconds = (int)SignInNotes.Life.TotalSeconds,
            PollSeconds = PollSeconds,
        };
        return Results.Json(asked, LeptonJson.Default.SignInAsked);
    }

    private static async Task<IResult> Poll(string id, HttpContext http, SignInRequests requests)
    {
        var shown = await BodyReader.Read(http.Request, LeptonJson.Default.SignInPoll, http.RequestAborted);
        if (await requests.Poll(id, shown.Secret) is not { } answer)
        {
            throw LeptonException.Of(ProblemCodes.NotFound, "This sign-in has expired.", "Begin again: lepton login");
        }

        http.Response.Headers.CacheControl = "no-store";
        return Results.Json(answer, LeptonJson.Default.SignInAnswer);
    }

    private static async Task Show(HttpContext http, SignInRequests requests, CallerSlot slot, string? code) =>
        await (await requests.WithCode(code ?? "") is { } request ? Question(http, request, slot) : Gone(http));

    private static Task Question(HttpContext http, SignInRequest request, CallerSlot slot)
    {
        var me = slot.Caller!;
        var here = $"{http.Connection.RemoteIpAddress}";
        var elsewhere = request.From == here ? "" : $"<p class=\"bad\">It comes from another address than you do ({SignInPage.Text(here)}).</p>";
        return SignInPage.Write(
            http,
            "Let a command line in?",
            $"""
            <p>Compare this code with the one that <code>lepton login</code> shows:</p>
            <p class="code">{SignInPage.Text(request.Code)}</p>
            <dl><dt>It says that it is</dt><dd>{SignInPage.Text(request.Name)}</dd>
            <dt>It asks from</dt><dd>{SignInPage.Text(request.From)}</dd>
            <dt>It will act as</dt><dd>{SignInPage.Text(me.Name)}, {SignInPage.Text(Most(me.Role))} of team {SignInPage.Text(me.Team)}, for some hours</dd></dl>
            {elsewhere}
            <p><strong>Go on only if you have just typed <code>lepton login</code> yourself.</strong> If somebody sent you this page, they want your rights.</p>
            <form method="post" action="/sign-in/approve">
            <input type="hidden" name="code" value="{SignInPage.Text(request.Code)}">
            <button name="answer" value="yes">Let it in</button>
            <button name="answer" value="no" class="no">Refuse</button>
            </form>
            """);
    }

    private static async Task Decide(HttpContext http, ICallers callers, SignInRequests requests, CallerSlot slot)
    {
        var form = await SignInEndpoints.Form(http);
        if (await requests.WithCode(form["code"].ToString()) is not { } request)
        {
            await Gone(http);
            return;
        }

        var isLetIn = form["answer"] == "yes";
        AuditTrail.IsAbout(http, $"{(isLetIn ? "let in" : "refused")} {request.Name} at {request.From}");
        var given = isLetIn ? await callers.Begin(slot.Caller!, Most(slot.Caller!.Role), http.RequestAborted) : null;
        var answer = new SignInAnswer
        {
            State = isLetIn ? SignInAnswer.Given : SignInAnswer.Refused,
            Token = given?.Token,
            Who = given?.Who,
        };
        await (await requests.Answer(request, answer)
            ? SignInPage.Write(http, isLetIn ? "It is let in" : "Refused", "<p>You can close this page.</p>")
            : Gone(http));
    }

    /// <summary>Codes are what thieves ask people for: the rights of an admin are not given away by one.</summary>
    private static string Most(string role) => role == AccessRoles.Admin ? AccessRoles.Operator : role;

    private static Task Gone(HttpContext http) => SignInPage.Write(
        http, "Nothing waits for you", "<p>This sign-in is over, or was never begun here. Begin again: <code>lepton login</code></p>", StatusCodes.Status404NotFound);
}
