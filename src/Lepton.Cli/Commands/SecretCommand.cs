using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Cli.Settings;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton secret set|list|remove</c>: values that tasks get as variables and nobody sees.</summary>
internal static class SecretCommand
{
    public static Command Create(Runner runner) => new("secret", "Keep passwords and tokens for the tasks of a team.")
    {
        Set(runner), List(runner), Remove(runner),
    };

    private static Command Set(Runner runner)
    {
        var name = new Argument<string>("name") { Description = "What specs call it under run.secrets.", HelpName = "NAME" };
        var team = Team();
        var file = new Option<string?>("--from-file")
        {
            Description = "Take the value from this file. Default: asked for, or all of stdin.",
            HelpName = "FILE",
        };
        var command = new Command("set", "Set a secret, or replace its value.") { name, team, file };
        runner.Bind(command, async (parsed, context) =>
        {
            var value = SecretInput.Read(context, parsed.GetValue(file));
            var secret = new NewSecret { Name = parsed.GetRequiredValue(name), Value = value, Team = parsed.GetValue(team) };
            var set = await context.Lepton.SetSecretAsync(secret, context.Cancel);
            context.Print.Data(set, LeptonJson.Default.SecretDetail, s => [s.Name], s => context.Print.Line($"secret {s.Name} of team {s.Team} is set"));
            return ExitCodes.Done;
        });
        return command;
    }

    private static Command List(Runner runner)
    {
        var team = Team();
        var command = new Command("list", "List secrets, without their values.") { team };
        runner.Bind(command, async (parsed, context) =>
        {
            var page = await context.Lepton.ListSecretsAsync(parsed.GetValue(team), context.Cancel);
            context.Print.Data(page, LeptonJson.Default.PageSecretDetail, p => p.Items.Select(s => s.Name), p =>
            {
                var grid = new Grid("NAME", "TEAM", "CHANGED", "BY");
                foreach (var s in p.Items) grid.Add(s.Name, s.Team, $"{Words.Span(context.Now - s.ChangedAt)} ago", s.ChangedBy);
                if (p.Items.Length > 0) context.Print.Table(grid);
            });
            context.Print.Rest(page, "secrets");
            return ExitCodes.Done;
        });
        return command;
    }

    private static Command Remove(Runner runner)
    {
        var name = new Argument<string>("name") { Description = "A name, as `lepton secret list` shows it.", HelpName = "NAME" };
        var team = Team();
        var command = new Command("remove", "Remove a secret. Tasks that run keep what they have.") { name, team };
        runner.Bind(command, async (parsed, context) =>
        {
            var gone = await context.Lepton.RemoveSecretAsync(parsed.GetRequiredValue(name), parsed.GetValue(team), context.Cancel);
            context.Print.Data(gone, LeptonJson.Default.SecretDetail, s => [s.Name], s => context.Print.Line($"secret {s.Name} of team {s.Team} is removed"));
            foreach (var warning in gone.Warnings ?? []) context.Print.Warn(warning);
            return ExitCodes.Done;
        });
        return command;
    }

    private static Option<string?> Team() => new("--team") { Description = "Whose it is. Default: your own team.", HelpName = "TEAM" };
}
