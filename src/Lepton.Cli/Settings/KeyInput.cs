using System.Text;

namespace Lepton.Cli.Settings;

/// <summary>A key or secret as a person types or pastes it, or another program writes it. It is not shown.</summary>
internal static class KeyInput
{
    /// <exception cref="UsageException">Nothing came.</exception>
    public static string Read(
        CommandContext context,
        string what = "API key",
        string hint = "Paste one that an admin made with `lepton key create`, or pipe it in: lepton login < FILE")
    {
        var text = (context.Terminal.IsInputTerminal ? Typed(context, what) : Line(context)).Trim();
        return text.Length > 0 ? text : throw new UsageException(
            "Nothing was entered.", hint);
    }

    private static string Typed(CommandContext context, string what)
    {
        context.Terminal.Error.Write($"{what}: ");
        var text = new StringBuilder();
        while (Console.ReadKey(intercept: true) is var key && key.Key != ConsoleKey.Enter)
        {
            if (key.Key == ConsoleKey.Backspace) text.Length = Math.Max(0, text.Length - 1);
            else if (!char.IsControl(key.KeyChar)) text.Append(key.KeyChar);
        }

        context.Terminal.Error.WriteLine();
        return text.ToString();
    }

    private static string Line(CommandContext context)
    {
        using var reader = new StreamReader(context.Terminal.In, Encoding.UTF8, false, 256, leaveOpen: true);
        return reader.ReadLine() ?? "";
    }
}
