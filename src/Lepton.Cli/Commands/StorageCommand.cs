using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton storage</c> shows who stores how much.</summary>
internal static class StorageCommand
{
    public static Command Create(Runner runner)
    {
        var region = new Option<string?>("--region") { Description = "Only what lies there.", HelpName = "REGION" };
        var command = new Command("storage", "Show free space, and who stores how much.") { region };
        runner.Bind(command, async (parsed, context) =>
        {
            var print = context.Print;
            var report = await context.Lepton.GetStorageAsync(parsed.GetValue(region), null, context.Cancel);
            print.Data(report, LeptonJson.Default.StorageReport, r => r.Jobs.Select(job => job.Job!), r =>
            {
                var grids = Tables(r).Where(grid => grid.Rows.Count > 0).ToList();
                foreach (var grid in grids)
                {
                    if (grid != grids[0]) print.Line("");
                    print.Table(grid);
                }
            });
            foreach (var missing in report.Missing ?? [])
            {
                print.Warn($"The jobs of {missing.Region} are not counted: {missing.Why}");
            }

            if (report.Missing is not null) return ExitCodes.Unreachable;
            if (report.Teams.IsEmpty) print.Note("no job stores anything");
            return ExitCodes.Done;
        });
        return command;
    }

    private static IEnumerable<Grid> Tables(StorageReport report)
    {
        var disks = new Grid("REGION", "FREE", "DISK", "HOLDS");
        foreach (var disk in report.Regions)
        {
            var held = disk.HoldsAll ? "all teams" : string.Join(", ", disk.HeldTeams.DefaultIfEmpty("-"));
            disks.Add(disk.Region, Words.Bytes(disk.FreeBytes), Words.Bytes(disk.TotalBytes), held);
        }

        yield return disks;
        yield return Table(["TEAM"], report.Teams, use => [use.Team]);
        if (report.Users.Any(use => Words.IsUser(use.User)))
        {
            yield return Table(["USER", "TEAM"], report.Users, use => [use.User, use.Team]);
        }

        yield return Table(["JOB", "NAME", "TEAM"], report.Jobs, use => [use.Job, use.Name, use.Team])
            .WithUsers(report.Jobs.Select(use => use.User));
    }

    private static Grid Table(string[] columns, IEnumerable<StorageUse> uses, Func<StorageUse, string?[]> names)
    {
        var grid = new Grid([.. columns, "TOTAL", "OUTPUTS", "CHECKPOINTS", "WORKING FILES", "LOGS"]);
        foreach (var use in uses)
        {
            long[] sizes = [use.Bytes, use.OutputBytes, use.CheckpointBytes, use.WorkingFileBytes, use.LogBytes];
            grid.Add([.. names(use), .. sizes.Select(size => size == 0 ? "-" : Words.Bytes(size))]);
        }

        return grid;
    }
}
