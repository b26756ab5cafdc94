using System.CommandLine;
using System.IO.Enumeration;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>--mine</c> and <c>--user</c>, which filter a list by who made its entries.</summary>
internal sealed class UserOptions
{
    private readonly Option<bool> _mine = new("--mine") { Description = "Only what you made." };

    private readonly Option<string?> _user = new("--user")
    {
        Description = "Only what this person or key made.",
        HelpName = "NAME",
    };

    public void AddTo(Command command)
    {
        command.Options.Add(_mine);
        command.Options.Add(_user);
    }

    public bool AreGiven(ParseResult parsed) => parsed.GetValue(_mine) || parsed.GetValue(_user) is not null;

    /// <summary>Returns the name to filter by; null: none.</summary>
    /// <exception cref="UsageException">Both options are given, or the name is empty.</exception>
    public async Task<string?> Read(ParseResult parsed, CommandContext context) =>
        (parsed.GetValue(_mine), parsed.GetValue(_user)) switch
        {
            (true, null) => (await context.Lepton.WhoAmIAsync(context.Cancel)).Name,
            (true, _) => throw new UsageException("--mine and --user do not go together.", "Use one of them."),
            (_, "") => throw new UsageException("--user has no name.", "For example --user ada@example.org."),
            (_, var name) => name,
        };

    /// <summary>Filters a list that the server sends whole, by the rule that it applies to jobs.</summary>
    public async Task<Page<T>> Filter<T>(
        Page<T> page, Func<T, string?> userOf, ParseResult parsed, CommandContext context)
    {
        if (await Read(parsed, context) is not { } name) return page;
        var items = page.Items.RemoveAll(
            item => userOf(item) is not { } user || !FileSystemName.MatchesSimpleExpression(name, user));
        return page with { Items = items, Total = items.Length };
    }
}
