using System.CommandLine;
using Lepton.Identity;

namespace Lepton.Agent.Bridge;

/// <summary><c>Lepton.Agent bridge</c>: its command line and help.</summary>
internal static class BridgeCommand
{
    public const string Verb = "bridge";

    private const int UsualPort = 8444;

    public static async Task<int> Run(
        IReadOnlyList<string> arguments, Func<BridgeOptions, Task<int>> run, TextWriter error)
    {
        var space = Text("--namespace", "NAME", "The namespace of the agents, the Secret and the ConfigMap.", true);
        var secret = Text("--secret", "NAME", "The Secret in which it keeps its certificate.", true);
        var map = Text("--config-map", "NAME", "The ConfigMap in which it tells agents how to reach it.", true);
        var account = Text("--agent-account", "NAME", "The service account whose pods it admits as nodes.", true);
        var address = Text("--address", "ADDRESS", "Where it listens for agents: the IP address of its pod.", true);
        var port = new Option<int>("--port")
        {
            Description = "For agents and probes, with TLS.", HelpName = "PORT", DefaultValueFactory = _ => UsualPort,
        };
        var join = Text("--join", "INVITATION", "What `lepton cluster invite` has printed. Needed once.");
        var region = Text("--region-address", "URL", "Instead of --join: the https address of the region.");
        var cluster = Text("--cluster", "NAME", "Instead of --join: the name of this cluster.");
        var token = Text("--token-file", "FILE", "Instead of --join: the token that the region has for this cluster.");
        var command = new Command(Verb, "Makes the nodes of one Kubernetes cluster nodes of a region.")
        {
            space, secret, map, account, address, port, join, region, cluster, token,
        };
        command.SetAction(async (given, _) =>
        {
            BridgeOptions options;
            try
            {
                var own = OwnAddress(given.GetRequiredValue(address), given.GetValue(port));
                options = new BridgeOptions(Needed(space), Needed(secret), Needed(map), Needed(account), own)
                {
                    Invitation = InvitationOf(given.GetValue(join)),
                    Token = TokenOf(given.GetValue(region), given.GetValue(cluster), given.GetValue(token)),
                };
                if (options is { Invitation: not null, Token: not null })
                {
                    throw new InvalidDataException("--join and --token-file exclude each other.");
                }
            }
            catch (InvalidDataException wrong)
            {
                return await Refuse([wrong.Message], error);
            }

            return await run(options);

            string Needed(Option<string?> option) => given.GetValue(option) is { Length: > 0 } name
                ? name
                : throw new InvalidDataException($"{option.Name} is empty.");
        });
        var parsed = new RootCommand { command }.Parse(arguments);
        return parsed.Errors.Count > 0
            ? await Refuse(parsed.Errors.Select(wrong => wrong.Message), error)
            : await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
    }

    private static Option<string?> Text(string name, string value, string description, bool isRequired = false) =>
        new(name) { HelpName = value, Description = description, Required = isRequired };

    private static Uri OwnAddress(string? host, int port) =>
        Uri.CheckHostName(host) is not (UriHostNameType.IPv4 or UriHostNameType.IPv6)
            ? throw new InvalidDataException($"--address '{host}' is wrong; it takes an IP address, as in 10.0.0.5.")
            : port is < 1024 or > 65535
            ? throw new InvalidDataException($"--port '{port}' is wrong; it takes a port from 1024 to 65535.")
            : new UriBuilder(Uri.UriSchemeHttps, host, port).Uri;

    /// <summary>An empty one is none: a chart may drop the invitation once it is used.</summary>
    private static Invitation? InvitationOf(string? text) => string.IsNullOrWhiteSpace(text) ? null
        : Invitation.Parse(text) is { Role: MachineRole.Bridge } invitation ? invitation
        : throw new InvalidDataException("--join takes the whole line that `lepton cluster invite` has printed.");

    private static BridgeToken? TokenOf(string? region, string? cluster, string? file)
    {
        if ((region ?? cluster ?? file) is null) return null;
        if (region is null || cluster is null || file is null)
        {
            throw new InvalidDataException("--region-address, --cluster and --token-file go together.");
        }

        if (!Uri.TryCreate(region, UriKind.Absolute, out var address) || address.Scheme != Uri.UriSchemeHttps)
        {
            throw new InvalidDataException($"--region-address '{region}' is wrong; it takes an https:// address.");
        }

        return ClusterNames.IsCluster(cluster)
            ? new BridgeToken(new Uri(address, "/"), cluster, ClusterToken.Read(file))
            : throw new InvalidDataException($"--cluster '{cluster}' is wrong; it takes {ClusterNames.Rule}.");
    }

    private static async Task<int> Refuse(IEnumerable<string> errors, TextWriter error)
    {
        foreach (var wrong in errors) await error.WriteLineAsync($"error: {wrong}");
        await error.WriteLineAsync($"  See Lepton.Agent {Verb} --help.");
        return AgentProcess.BadOptions;
    }
}
