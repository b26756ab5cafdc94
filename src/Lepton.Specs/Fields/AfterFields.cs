using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>The table of <c>after</c>.</summary>
internal static partial class AfterFields
{
    private static readonly TextShape Job = new("a job id", SpecLimits.ShortChars, CheckJob);

    private static readonly EnumShape<AfterOutcome> When =
        new(("succeeded", AfterOutcome.Succeeded), ("ended", AfterOutcome.Ended));

    public static readonly ObjectShape<AfterDocument> Shape = new ObjectShape<AfterDocument>(() => new(), "jobs")
    {
        Short = new(Jobs, ["string", "array"], "For example {jobs: [JOB_ID], when: ended}."),
    }
        .Field(
            "jobs",
            new ListShape<string>(Job, 1, 100, "jobs") { Unique = true, Single = ListShape<string>.One },
            d => d.Jobs,
            (d, v) => d with { Jobs = v },
            "The full ids of the jobs.")
        .Field("when", When, d => d.When, (d, v) => d with { When = v },
            "`succeeded`: this job is cancelled if one of them does not succeed. `ended`: they only have to end. "
            + "Default `succeeded`.");

    private static SpecNode? Jobs(SpecNode node) =>
        node.Kind is NodeKind.Text or NodeKind.List ? ShortForm.MapOf(node, ("jobs", node)) : null;

    private static TextProblem? CheckJob(string id, Scope scope) => JobId().IsMatch(id)
        ? Rules.Unknown(id, id[..id.IndexOf('.', StringComparison.Ordinal)], scope)
        : new TextProblem("is not the whole id of a job.", "`lepton jobs -o name` lists the ids.");

    [GeneratedRegex(@"\A[a-z0-9-]{1,63}\.[A-Za-z0-9]{1,63}\z")]
    private static partial Regex JobId();
}
