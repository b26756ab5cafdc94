using System.CommandLine;
using System.Text.Json;
using Lepton.Cli.Output;
using Lepton.Client.Wire;
using Lepton.Scheduling.Coordinating;
using Lepton.Server;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton simulate plan FILE</c>: finds a plan again from what it was made from. Needs no server.</summary>
internal static class SimulatePlanCommand
{
    public static Command Create(Runner runner)
    {
        var file = new Argument<string>("file")
        { Description = "What lepton plan --inputs has printed.", HelpName = "FILE" };
        var command = new Command("plan", "Find a plan again. Exit code 1 when another one is found.") { file };
        runner.Bind(command, (parsed, context) =>
        {
            var inputs = Read(parsed.GetRequiredValue(file));
            var (lambda, target) = (inputs.LambdaSeconds ?? 0, inputs.TargetUtilisation ?? 1);
            var reports = PlanInputsMap.Reports(inputs);
            var moves = PlanReplay.Run(reports, inputs.Seed, inputs.Margin, inputs.Most, lambda, target);
            var found = moves.Select(PlanInputsMap.Of).ToList();
            var isSame = found.SequenceEqual(inputs.Moves.Select(Undone));
            context.Print.Line(isSame
                ? $"plan {inputs.Number}: the same {Words.Count(moves.Length, "move")}"
                : $"plan {inputs.Number}: other moves; another version of Lepton may have made it");
            return Task.FromResult(isSame ? ExitCodes.Done : ExitCodes.Failure);
        });
        return command;
    }

    /// <summary>The move as it was proposed, whatever has become of it.</summary>
    private static PlanMoveDetail Undone(PlanMoveDetail move) =>
        move with { Begun = 0, Arrived = 0, Stayed = 0, Why = null };

    private static PlanInputs Read(string file)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllText(file), LeptonJson.Default.PlanInputs)
                ?? throw new UsageException($"'{file}' holds no plan.", "Make it with lepton plan --inputs >FILE.");
        }
        catch (Exception wrong) when (wrong is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new UsageException(
                $"'{file}' cannot be read: {wrong.Message}", "Make it with lepton plan --inputs >FILE.");
        }
    }
}
