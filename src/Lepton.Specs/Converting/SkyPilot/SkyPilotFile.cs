namespace Lepton.Specs;

/// <summary>Converts a file of SkyPilot: one task, or a pipeline whose documents run one after the other.</summary>
internal sealed class SkyPilotFile(IReadOnlyList<Source> documents, string[] lines, Draft draft, Ledger ledger)
{
    /// <summary>This leaves space for a number behind the name of a step.</summary>
    private const int StepChars = 56;

    private static readonly string[] s_ofHeader = ["name", "execution", "primary_tasks", "termination_delay"];

    private readonly CommonFields common = new(draft, ledger);

    public void Convert(string name)
    {
        if (documents is [var only])
        {
            var task = new SkyPilotConverter(only, lines, draft, ledger);
            common.Header(task.Kind, only["name"], name);
            task.Convert();
            return;
        }

        var header = documents[0].Fields.All(field => s_ofHeader.Contains(field.Name)) ? documents[0] : null;
        if (header?["execution"] is { } execution && !execution.Is("serial"))
        {
            throw new NotConvertibleException(
                execution.Line, "The tasks of a job group run at the same time, and lepton convert does not join them.",
                "Convert each task by itself, and make them the `roles` of one gang.");
        }

        ledger.Implied(header?["execution"], "serial");
        common.Header("Job", header?["name"], name);
        var steps = new List<string>();
        foreach (var document in documents.Where(document => document != header)) ConvertStep(document, steps);
        draft.Step = null;
    }

    private void ConvertStep(Source document, List<string> steps)
    {
        if ((document["kind"] ?? document["service"]) is { } other)
        {
            throw new NotConvertibleException(
                other.Line, $"A step of a pipeline cannot have `{other.Name}`.", "Convert it from a file of its own.");
        }

        var given = document["name"];
        var step = CommonFields.Slug(given?.Text ?? "") is [>= 'a', ..] and var slug ? slug : $"step-{steps.Count + 1}";
        var stem = step = step[..Math.Min(step.Length, StepChars)].TrimEnd('-');
        for (var number = 2; steps.Contains(step); number++) step = $"{stem}-{number}";
        draft.Step = step;
        draft.Set("name", step, given);
        if (given?.Text != step) ledger.Changed(given, $"The step has the name {step}.");
        if (steps is [.., var before]) draft.Set("dependsOn", Draft.Texts(before));
        steps.Add(step);
        new SkyPilotConverter(document, lines, draft, ledger).Convert();
    }
}
