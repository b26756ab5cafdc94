using System.CommandLine;
using Lepton.Cli.Output;

namespace Lepton.Cli.Settings;

/// <summary>The settings of one call: flag before environment before file before default.</summary>
internal sealed class SettingsOfCall(GlobalOptions globals, ParseResult parsed, Func<string, string?> environment)
{
    private static readonly string[] s_beforeOwner = ["LEPTON_SERVER", "LEPTON_CONTEXT", "LEPTON_TOKEN"];

    private (CliSettings File, ContextSettings Context)? _read;

    /// <summary>How data is written when the command line does not say.</summary>
    /// <exception cref="UsageException">The file is wrong.</exception>
    public OutputKind Output => Enum.Parse<OutputKind>(Effective.Output(parsed, globals, () => Read.Context, Read.File.File).Value, ignoreCase: true);

    /// <exception cref="UsageException">No address, or the file is wrong.</exception>
    public Uri Server
    {
        get
        {
            var server = Effective.Server(parsed, globals, environment, () => Read.Context, CliSettings.PathOf(environment) ?? "");
            return ServerAddress.IsOne(server.Value)
                ? new Uri(server.Value)
                : throw new UsageException($"{server.Source} is '{server.Value}', which is not a server address.",
                    $"For example {ServerAddress.Default}.");
        }
    }

    /// <summary>
    /// The API key to show; null: none is set. One out of the file goes only to the server that gave it, and to the
    /// regions that this server has named.
    /// </summary>
    /// <exception cref="UsageException">It would travel where others can read it.</exception>
    public Effective? Token
    {
        get
        {
            if (Found() is not { } found) return null;
            var server = Server;
            return server.Scheme == Uri.UriSchemeHttps || server.IsLoopback ? found : throw new UsageException(
                $"The key of {found.Source} would go to {server} unencrypted.",
                "Use an https address, or a tunnel to this machine.");
        }
    }

    /// <summary>The key of the region in <c>LEPTON_DATA</c>; null: that is not set, or a server or key is.</summary>
    /// <exception cref="UsageException">It cannot be read.</exception>
    public OwnerFile? Owner => environment("LEPTON_DATA") is { Length: > 0 } folder
        && parsed.GetValue(globals.Server) is null && parsed.GetValue(globals.Context) is null
        && s_beforeOwner.All(name => string.IsNullOrEmpty(environment(name)))
            ? OwnerFile.Read(folder, "LEPTON_DATA")
            : null;

    /// <summary>Completes a command so that it reaches the same fleet later, such as from an editor.</summary>
    public string[] ForSameFleet(string[] command)
    {
        if (Owner is not null)
        {
            return ["env", $"LEPTON_DATA={Path.GetFullPath(environment("LEPTON_DATA")!)}", .. command];
        }

        var context = Effective.Context(parsed, globals, environment, Read.File).Value;
        string[] server = [.. command, "--server", $"{Server}"];
        return Read.File.Contexts.ContainsKey(context) ? [.. server, "--context", context] : server;
    }

    private Effective? Found()
    {
        if (environment("LEPTON_TOKEN") is { Length: > 0 } set) return new Effective("token", set.Trim(), "LEPTON_TOKEN");
        try
        {
            var (file, context) = Read;
            if (context.Token is not { } kept) return null;
            var giver = new Uri(context.Server ?? ServerAddress.Default);
            var isOfFleet = giver.Authority == Server.Authority
                || new KnownRegions(environment).HasNamed(giver, Server);
            return isOfFleet ? new Effective("token", kept, file.File) : null;
        }
        catch (UsageException) when (parsed.GetValue(globals.Server) is not null || environment("LEPTON_SERVER") is { Length: > 0 })
        {
            return null;        // the server was named, and a file that is wrong is none of its business
        }
    }

    private (CliSettings File, ContextSettings Context) Read
    {
        get
        {
            if (_read is { } known) return known;
            var file = CliSettings.Load(environment);
            // Who makes a context names one that is not there yet.
            var isConfig = parsed.CommandResult.Command.Parents.Any(p => p.Name == "config");
            var name = isConfig ? parsed.GetValue(globals.Context) ?? file.Current : Effective.Context(parsed, globals, environment, file).Value;
            _read = (file, file.Of(name));
            return _read.Value;
        }
    }
}
