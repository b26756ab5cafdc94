using System.Collections.Immutable;
using Lepton.Api.Guarding;
using Microsoft.AspNetCore.Http;

namespace Lepton.Api.SignIn;

/// <summary>What a host shows to people who come back from the place that knows them.</summary>
public static class LeptonSignInPages
{
    /// <summary>A path of this server to go on to; anything else becomes the first page.</summary>
    public static string Local(string? path) => SignInPage.Local(path);

    /// <summary>The browser has its key from now on, and goes on.</summary>
    /// <remarks>By a page and not by a redirect: whoever comes from another site would not show the key with the next request.</remarks>
    public static Task Enter(HttpContext context, SignInBegun begun, string to)
    {
        KeyCookie.Write(context, begun);
        AuditTrail.IsAbout(context, $"sign-in of {begun.Who.Name}: {begun.Who.Role} of team {begun.Who.Team}");
        return SignInPage.Write(
            context, "Signed in", $"<p><a href=\"{SignInPage.Text(Local(to))}\">Continue as {SignInPage.Text(begun.Who.Name)}</a></p>", next: Local(to));
    }

    public static Task Refuse(HttpContext context, string why)
    {
        AuditTrail.IsAbout(context, why);
        return SignInPage.Write(
            context, "You were not let in", $"<p class=\"bad\" role=\"alert\">{SignInPage.Text(why)}</p><p><a href=\"/sign-in\">Try again</a></p>", StatusCodes.Status403Forbidden);
    }

    /// <summary>Somebody of several teams says for which one the browser acts.</summary>
    /// <param name="choice">A secret that comes back by <see cref="ChoiceOf"/>, from this browser only.</param>
    public static Task Choose(HttpContext context, string name, ImmutableArray<(string Team, string Role)> teams, string choice)
    {
        KeyCookie.WriteChoice(context, choice);
        return SignInPage.Write(
            context,
            "For which team?",
            $"<p>You are {SignInPage.Text(name)}. What you submit belongs to the team that you choose.</p>"
            + string.Concat(teams.Select(t =>
                $"<a class=\"other\" href=\"/sign-in/team?team={Uri.EscapeDataString(t.Team)}\">{SignInPage.Text(t.Team)} ({SignInPage.Text(t.Role)})</a>")));
    }

    public static string? ChoiceOf(HttpContext context) => KeyCookie.ReadChoice(context.Request);
}
