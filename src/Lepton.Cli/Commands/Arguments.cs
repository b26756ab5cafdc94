using System.CommandLine;
using System.Globalization;
using Lepton.Cli.Downloads;
using Lepton.Client;

namespace Lepton.Cli.Commands;

/// <summary>Arguments and options that several commands share.</summary>
internal static class Arguments
{
    public static Argument<string> SpecFile() => new("file") { Description = "Job spec in YAML or JSON; - for stdin.", HelpName = "FILE" };

    public static Argument<string> Id(string what) => new("id") { Description = $"{what}: an id or its start, a job's name, or last.", HelpName = "ID" };

    public static Argument<string[]> Ids(string what, ArgumentArity arity) => new("id")
    {
        Description = $"{what}: ids or their starts, names of jobs, or last.",
        Arity = arity,
        HelpName = "ID",
    };

    public static Option<TaskNumbers?> TasksOfJob() => new("--task")
    {
        Description = "Only these tasks of the job, by index or name: 3, 0-3,7, train/1, train.",
        HelpName = "INDEXES",
        CustomParser = TaskNumbers.Parse,
    };

    public static Argument<string[]> OutputNames() => new("pattern")
    {
        Description = "Only outputs of this name; * stands for anything.",
        Arity = ArgumentArity.ZeroOrMore,
        HelpName = "PATTERN",
    };

    public static Option<string[]> Set() => new("--set")
    {
        Description = "Change a field before it is read: resources.cpus=2, placement.regions+=ap-south.",
        HelpName = "PATH=VALUE",
        AllowMultipleArgumentsPerToken = false,
    };

    public static Option<int?> Limit() => Number("--limit", $"Entries of one page, 1 to {ListLimits.Longest}.", 1, ListLimits.Longest);

    /// <summary>A whole number within limits; null where it is not given.</summary>
    public static Option<int?> Number(string name, string description, int least, int most = int.MaxValue) => new(name)
    {
        Description = description,
        HelpName = "N",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var n) && n >= least && n <= most) return n;
            result.AddError($"{name} is '{text}'; allowed are numbers {(most == int.MaxValue ? $"from {least} on" : $"{least} to {most}")}.");
            return null;
        },
    };

    public static Option<string?> Cursor() => new("--cursor")
    {
        Description = "Cursor from the previous page.", HelpName = "CURSOR",
    };

    /// <summary>The words that people type above a list on the pages.</summary>
    public static Option<string?> Filter() => new("--filter")
    {
        Description = "Only entries that match all these terms, e.g. 'queue:train -region:us-east'.",
        HelpName = "WORDS",
    };

    public static Option<string?> Sort() => new("--sort") { Description = "Order by this key; with - before it the largest come first.", HelpName = "KEY" };

    public static Option<string?> Owner() => new("--owner")
    {
        Description = "Only jobs that this region owns.",
        HelpName = "REGION",
    };
}
