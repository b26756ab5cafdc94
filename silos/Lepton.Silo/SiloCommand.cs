using System.CommandLine;
using System.Reflection;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Linux;
using Lepton.Regions;

namespace Lepton.Silo;

/// <summary><c>Lepton.Silo FILE</c>: runs the region that the file describes until it is asked to stop.</summary>
public sealed class SiloCommand(TextWriter output, TextWriter error, CancellationToken stop)
{
    public async Task<int> Run(IReadOnlyList<string> arguments)
    {
        var file = new Argument<string>("file") { Description = "The region's file, YAML or JSON.", HelpName = "FILE" };
        var check = new Option<bool>("--check")
        {
            Description = "Only check the file and its buckets: the exit code is 2 when something is wrong.",
        };
        var anew = new Option<bool>("--begin-anew")
        {
            Description =
                "Start although the store began empty and others remember the region: what it held is discarded, "
                + "except for jobs that a buddy holds. Needed for one start only.",
        };
        var seat = new Option<bool>("--seat-only")
        {
            Description = "Only vote for the coordinator, as a witness. The fleet in the file must say seatOnly of "
                + "this region.",
        };
        var join = new Option<string?>("--join")
        {
            Description = "Lets the region join the organisation: the line that `lepton region invite` has printed. Needed once; later it changes nothing.",
            HelpName = "INVITATION",
        };
        var first = new Option<bool>("--first")
        {
            Description = "It is the organisation's first region and makes the authority for all others. Needed for one start only, and not for a region that is alone.",
        };
        var tokens = new Option<string[]>("--cluster-token")
        {
            Description = "Lets the bridge of a Kubernetes cluster join that has the token in FILE too, without an "
                + "invitation. May be given several times.",
            HelpName = "CLUSTER=FILE",
        };
        var root = new RootCommand(
            "Runs one region of Lepton: its silo, store, REST API and data endpoints in one process. SIGTERM "
            + "stops it in order.") { file, check, anew, seat, join, first, tokens };
        root.SetAction(
            (parsed, _) => Run(
                parsed.GetRequiredValue(file),
                parsed.GetValue(check),
                parsed.GetValue(seat),
                parsed.GetValue(join),
                read => read with
                {
                    BeginAnew = parsed.GetValue(anew),
                    IsFirst = parsed.GetValue(first),
                    ClusterTokens = Tokens(parsed.GetValue(tokens) ?? [], read),
                }));
        var parsed = root.Parse(arguments);
        foreach (var wrong in parsed.Errors) await error.WriteLineAsync($"error: {wrong.Message}");
        if (parsed.Errors.Count > 0)
        {
            await error.WriteLineAsync("  See Lepton.Silo --help.");
            return SiloExit.Wrong;
        }

        return await parsed.InvokeAsync(new InvocationConfiguration { Output = output, Error = error, ProcessTerminationTimeout = null }, CancellationToken.None);
    }

    private async Task<int> Run(string path, bool check, bool seatOnly, string? join, Func<RegionConfiguration, RegionConfiguration> saidNow)
    {
        RegionConfiguration configuration;
        try
        {
            configuration = saidNow(RegionConfigurationFile.Read(path));
        }
        catch (InvalidDataException wrong)
        {
            foreach (var line in wrong.Message.Split(Environment.NewLine)) await error.WriteLineAsync($"error: {line}");
            return SiloExit.Wrong;
        }

        if (seatOnly && !configuration.IsSeatOnly)
        {
            await error.WriteLineAsync($"error: {path}: {configuration.Region} is a region with work, not a witness.");
            await error.WriteLineAsync(
                "  Write seatOnly: true beside it in the fleet, in the files of all regions.");
            return SiloExit.Wrong;
        }

        if (join is not null)
        {
            configuration = configuration with { Invitation = Invitation.Parse(join) };
            if (configuration.Invitation is null || configuration.Public is null)
            {
                await error.WriteLineAsync(configuration.Invitation is null
                    ? "error: The value of --join is not an invitation, or not all of it."
                    : $"error: {path}: {configuration.Region} has no https address in the fleet, so it needs no certificate.");
                await error.WriteLineAsync(configuration.Invitation is null
                    ? $"  Copy the whole line that `lepton region invite {configuration.Region}` has printed."
                    : "  Give every region of the fleet one, in all files, as in https: \"https://10.0.0.1:8443/\".");
                return SiloExit.Wrong;
            }
        }

        foreach (var warning in RegionWarnings.Of(configuration)) await error.WriteLineAsync($"warning: {path}: {warning}");
        if (check)
        {
            var found = await RegionHost.CheckStores(configuration);
            foreach (var (isError, message) in found)
            {
                await error.WriteLineAsync($"{(isError ? "error" : "warning")}: {path}: {message}");
            }

            if (found.Any(finding => finding.IsError)) return SiloExit.Wrong;
            await output.WriteLineAsync($"{path}: region {configuration.Region} of {configuration.Fleet.Count}; nothing is wrong. {Places(configuration)}");
            return SiloExit.Stopped;
        }

        try
        {
            if (!OperatingSystem.IsLinux())
            {
                throw new InvalidDataException("A region needs Linux. Use WSL2 or a Linux virtual machine.");
            }

            RegionPorts.RequireFree(configuration);
            if (configuration.Store.Postgres is null && StoreHolders.Of(configuration.StateFile) is { } holder)
            {
                await error.WriteLineAsync($"error: The store '{configuration.StateFile}' is in use by {holder}.");
                await error.WriteLineAsync("  The region may be running already. If not, give it another dataFolder.");
                return SiloExit.Taken;
            }

            while (true)
            {
                if (await Serve(configuration) is { } exit) return exit;
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return SiloExit.Stopped;
        }
        catch (PortInUseException taken)
        {
            foreach (var line in taken.Message.Split(Environment.NewLine)) await error.WriteLineAsync($"error: {line}");
            await error.WriteLineAsync($"  It may be running already. If not, give it other ports in {path}.");
            return SiloExit.Taken;
        }
        catch (IdentityRefusedException refused)
        {
            await error.WriteLineAsync($"error: {refused.Message}");
            await error.WriteLineAsync($"  {refused.Hint}");
            return SiloExit.Wrong;
        }
        catch (InvalidDataException wrong)
        {
            await error.WriteLineAsync($"error: {wrong.Message}");
            return SiloExit.Wrong;
        }
        catch (Exception failure) when (failure is StoreUnavailableException or InvalidOperationException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            await error.WriteLineAsync($"error: {failure.Message}");
            return SiloExit.Failed;
        }
    }

    /// <returns>The exit code; null: the region is to start again.</returns>
    private async Task<int?> Serve(RegionConfiguration configuration)
    {
        using var memory = LibcMemory.KeepSmall();
        await using var region = await RegionHost.Start(configuration, stop);
        foreach (var note in region.Notes) await error.WriteLineAsync($"note: {note}");
        await output.WriteLineAsync(configuration.IsSeatOnly
            ? $"Lepton.Silo {Version} votes as witness {configuration.Region} (pid {Environment.ProcessId})."
            : $"Lepton.Silo {Version} serves region {configuration.Region} (pid {Environment.ProcessId}). "
                + Places(configuration));
        if (region.OwnerLinkLine is { } link) await output.WriteLineAsync(link);
        await output.FlushAsync(CancellationToken.None);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, region.Stopping);
        var lost = region.LostCommits;
        Task ends = Task.WhenAny(lost, region.NeedsSignIn);
        await ends.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (region.NeedsSignIn.IsCompleted && !stop.IsCancellationRequested)
        {
            await error.WriteLineAsync(
                $"note: {await region.RestartReason}, so {configuration.Region} starts again. "
                + await region.AnnounceOutage());
            return null;
        }

        if (lost.IsCompleted)
        {
            await error.WriteLineAsync(
                $"error: The {configuration.StorePlace} has lost commits that it had confirmed, as after a failover "
                + "to an asynchronous standby. Jobs that were accepted shortly before may be gone.");
            await error.WriteLineAsync("  The region starts again, as after a restore. Use a synchronous standby.");
            return stop.IsCancellationRequested ? SiloExit.Stopped : null;
        }

        if (stop.IsCancellationRequested)
        {
            if (await region.DrainCalls() is > 0 and var aborted)
            {
                await error.WriteLineAsync($"note: times.callDrain is over. Calls that were aborted: {aborted}.");
            }

            var notice = configuration.IsSeatOnly ? "" : $" {await region.AnnounceOutage()}";
            await error.WriteLineAsync($"Lepton.Silo {configuration.Region}: stopping.{notice}");
            return SiloExit.Stopped;
        }

        if (region.RememberedBy is { } who)
        {
            await error.WriteLineAsync(
                $"error: The store '{configuration.StorePlace}' began empty, and {who} remembers region "
                + $"{configuration.Region}.");
            await error.WriteLineAsync(
                "  Its disk may not be mounted. Mount it, or restore a backup (lepton region restore). "
                + "If its data is lost, start it once with --begin-anew: jobs that a buddy holds come home, and "
                + "the rest is abandoned.");
            return SiloExit.Wrong;
        }

        await error.WriteLineAsync(
            $"error: region {configuration.Region} stopped by itself. See its log above for the cause; set `log: "
            + "information` in its file for more.");
        return SiloExit.Failed;
    }

    /// <exception cref="InvalidDataException">One of them cannot be used.</exception>
    private static Dictionary<string, string> Tokens(string[] given, RegionConfiguration region)
    {
        var tokens = new Dictionary<string, string>();
        foreach (var text in given)
        {
            if (text.Split('=', 2) is not [var cluster, var file] || !ClusterNames.IsCluster(cluster))
            {
                throw new InvalidDataException(
                    $"--cluster-token '{text}' is wrong; it takes CLUSTER=FILE, with a name of {ClusterNames.Rule}.");
            }

            tokens[cluster] = region.Public is not null && !region.IsSeatOnly
                ? ClusterToken.Read(file)
                : throw new InvalidDataException("--cluster-token needs a region with work and an https address.");
        }

        return tokens;
    }

    private static string Places(RegionConfiguration configuration) =>
        $"API {configuration.Http}api/v1  "
        + (configuration.Public is { } address ? $"for other machines {address}  " : "")
        + $"silo port {configuration.SiloPort}  gateway {configuration.Gateway}  "
        + (configuration.PrivateGateway is { } gateway ? $"and by TLS {gateway}  " : "")
        + $"store {configuration.StorePlace}";

    private static string Version => typeof(SiloCommand).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
}
