using System.CommandLine;
using Lepton.Cli.Fleets;
using Lepton.Cli.Output;
using Lepton.Cli.Settings;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton login</c>, <c>logout</c> and <c>whoami</c>: whom the server takes this user for.</summary>
internal static class SignInCommands
{
    public static Command Login(Runner runner)
    {
        var key = new Option<bool>("--key") { Description = "Ask for an API key, and open no page." };
        var browser = new Option<bool>("--browser") { Description = "Let a person approve this in a browser, also where no issuer is set up." };
        var command = new Command("login", "Sign in to the server, for all further commands of this context.") { key, browser };
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("login writes a sentence");
            var approved = parsed.GetValue(key) || (!context.Terminal.IsInputTerminal && !parsed.GetValue(browser))
                ? null
                : await Approved(context, parsed.GetValue(browser));
            var token = approved ?? KeyInput.Read(context);
            var me = await context.WithKey(token).WhoAmIAsync(context.Cancel);
            if (me.Key is null) throw NobodySignsIn(context);
            Keep(runner, parsed, context, token);
            context.Print.Line($"signed in to {context.Server} as {Words(me)}");
            if (context.Terminal.Environment("LEPTON_TOKEN") is { Length: > 0 })
                context.Print.Note("LEPTON_TOKEN is set and takes precedence: unset it.");
            return ExitCodes.Done;
        });
        return command;
    }

    public static Command Logout(Runner runner)
    {
        var command = new Command("logout", "Forget the key of this context. The sign-in of a person ends everywhere.");
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("logout writes a sentence");
            var settings = CliSettings.Load(context.Terminal.Environment);
            var name = ContextOf(runner, parsed, settings);
            if (settings.Of(name).Token is not { } token)
            {
                context.Print.Line($"context {name} has no key");
                return ExitCodes.Done;
            }

            settings.With(name, settings.Of(name) with { Token = null }).Save();
            context.Print.Line($"the key of context {name} is forgotten");
            try
            {
                var ended = await context.WithKey(token).SignOutAsync(context.Cancel);
                context.Print.Note($"the sign-in {ended.Id} has ended");
            }
            catch (LeptonException e) when (e.Problem.Status is 401 or 409)
            {
                // It had ended before; or it is an API key, which others may use too.
            }
            catch (LeptonException e)
            {
                context.Print.Note($"the server could not end it, so it ends by itself: {e.Message}");
            }

            return ExitCodes.Done;
        });
        return command;
    }

    public static Command WhoAmI(Runner runner)
    {
        var command = new Command("whoami", "Show who you are signed in as.");
        runner.Bind(command, async (_, context) =>
        {
            var me = await context.Lepton.WhoAmIAsync(context.Cancel);
            context.Print.Data(me, LeptonJson.Default.WhoAmI, m => [m.Name], m => context.Print.Line(Words(m)));
            return ExitCodes.Done;
        });
        return command;
    }

    /// <summary>A person says yes in any browser; this program only waits. Null: a key is less work here.</summary>
    private static async Task<string?> Approved(CommandContext context, bool always)
    {
        var wish = new SignInWish { Name = $"{Environment.UserName}@{Environment.MachineName}" };
        SignInAsked asked;
        try
        {
            asked = await context.WithKey(null).AskSignInAsync(wish, context.Cancel);
        }
        catch (LeptonException e) when (e.Code is ProblemCodes.NotFound or ProblemCodes.MethodNotAllowed)
        {
            throw NobodySignsIn(context);
        }

        if (!asked.HasIssuer && !always) return null;
        // Only the region that took the request knows it.
        using var http = HttpLepton.NewHttpClient(context.Failover.Current);
        var lepton = new HttpLepton(http, context.Time);
        var page = new Uri(context.Failover.Current, asked.Page);
        var isOpen = Browser.Open(page, context.Terminal.Environment);
        context.Print.Note(isOpen ? "A page has opened in your browser. If not, open it there or on any machine:" : "Open this page in a browser, on any machine:");
        context.Print.Note($"  {page}");
        context.Print.Note($"It must show the code {asked.Code}. Waiting for {asked.ExpiresInSeconds / 60} minutes ...");
        while (true)
        {
            await Task.Delay(TimeSpan.FromSeconds(asked.PollSeconds), context.Time, context.Cancel);
            var answer = await lepton.PollSignInAsync(asked.Id, new SignInPoll { Secret = asked.Secret }, context.Cancel);
            if (answer.Token is { } token) return token;
            if (answer.State == SignInAnswer.Refused)
            {
                throw LeptonException.Of(ProblemCodes.NotAllowed, "It was refused in the browser.", "Begin again, or use an API key: lepton login --key");
            }
        }
    }

    private static UsageException NobodySignsIn(CommandContext context) =>
        new($"Nobody signs in to {context.Server}: it serves its own machine only.", "Continue without a key.");

    private static string Words(WhoAmI me)
    {
        var queues = me.Queues is { Length: > 0 } some ? $", for the queues {string.Join(", ", some)}" : "";
        var until = me.ExpiresAt is { } end && end < DateTimeOffset.MaxValue.AddYears(-1) ? $", until {end:yyyy-MM-dd HH:mm'Z'}" : "";
        return $"{me.Name}: {me.Role} of team {me.Team}{queues}{until}";
    }

    private static void Keep(Runner runner, ParseResult parsed, CommandContext context, string token)
    {
        var settings = CliSettings.Load(context.Terminal.Environment);
        var name = ContextOf(runner, parsed, settings);
        // The key belongs to the server that took it, whatever was set before.
        settings.With(name, settings.Of(name) with { Server = context.Server.GetLeftPart(UriPartial.Authority), Token = token }).Save();
    }

    private static string ContextOf(Runner runner, ParseResult parsed, CliSettings settings) =>
        CliSettings.Named(parsed.GetValue(runner.Globals.Context) ?? settings.Current);
}
