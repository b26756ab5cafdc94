using System.ComponentModel;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Lepton.Model;

namespace Lepton.Cloud.Commands;

/// <summary>Rents machines by a program of the operator's, which reads one JSON request and prints an answer.</summary>
internal sealed class CommandProvider(ProviderCommand command) : IMachineProvider
{
    /// <summary>A command that repeats its request in an error shows it as it is, so it can be redacted.</summary>
    private static readonly JsonSerializerOptions s_plain =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public async Task<ProviderAnswer> Launch(MachineOrder order, CancellationToken cancel) =>
        Told(await Ask(CommandRequests.Launch(order), cancel), order.Agent.Redact);

    public async Task<ProviderAnswer> Terminate(PoolScope scope, string name, CancellationToken cancel) =>
        Told(await Ask(CommandRequests.Terminate(scope, name), cancel), text => text);

    public async Task<Reply> List(PoolScope scope, CancellationToken cancel)
    {
        var answer = await Ask(CommandRequests.List(scope), cancel);
        if (answer.Meant != ProviderOutcome.Ok) return Told(answer, text => text);
        if (answer.Machines?.All(machine => ListedMachines.IsName(machine?.Name)) != true)
        {
            return new ProviderAnswer(
                ProviderOutcome.Unknown, "The command's answer to list needs 'machines', each with its node's 'name'.");
        }

        return new MachineList(
        [
            .. answer.Machines.Select(m => ListedMachines.Of(scope, m!.Name!, m.Id, m.Type, m.Zone, m.Spot == true)),
        ])
        {
            SpotPrices = CommandPrices.Of(answer.Prices),
        };
    }

    private static ProviderAnswer Told(CommandAnswer answer, Func<string, string> redact) =>
        new(answer.Meant, ProviderText.Line(redact(answer.Message ?? "")))
        {
            Id = answer.Id is { } id ? ProviderText.Line(redact(id)) : null,
        };

    private static CommandAnswer Unclear(string why) => new(null, why, null, null);

    private async Task<CommandAnswer> Ask(JsonObject request, CancellationToken cancel)
    {
        CommandRun run;
        try
        {
            run = await CommandRun.Of(command, $"{request.ToJsonString(s_plain)}\n", cancel);
        }
        catch (Win32Exception failure)
        {
            var why = new Win32Exception(failure.NativeErrorCode).Message;
            return new("refused", $"The command {command.Path} cannot be started: {why}.", null, null);
        }

        if (run.ExitCode != 0) return Unclear($"The command exited with {run.ExitCode}. {run.Errors}");
        return CommandAnswer.Parse(run.Output) switch
        {
            null => Unclear($"The command did not print one JSON answer. {run.Errors}"),
            { Meant: ProviderOutcome.Unknown } odd => Unclear(
                $"The command's outcome '{odd.Outcome}' is not ok, noCapacity, quota or refused. {odd.Message}"),
            var answer => answer,
        };
    }
}
