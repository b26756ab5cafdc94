using System.CommandLine;
using Lepton.Benchmarks.Maps;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>map</c>: the speed of a map beside Dask, or a large map through faults.</summary>
internal static class MapVerb
{
    private static readonly Option<int[]> s_items = new("--items")
    {
        AllowMultipleArgumentsPerToken = true,
        Description = "the sizes of the maps; default: 1000 and 100000, or 1000000 with --faults",
    };

    private static readonly Option<int> s_runs = new("--runs") { DefaultValueFactory = _ => 5 };

    private static readonly Option<bool> s_faults = new("--faults")
    {
        Description = "kill workers, an agent and a silo, and lose the home region",
    };

    private static readonly Option<bool> s_onlyBatches = new("--only-batches")
    {
        Description = "leave out Dask's plain map, which takes minutes",
    };

    private static readonly Option<bool> s_long = new("--long")
    {
        Description = "1,000 simulated workers make as many leases as 100 make in an hour; --items counts leases",
    };

    private static readonly Option<bool> s_table = new("--table") { Description = "map over rows of Parquet" };

    public static Command Create()
    {
        var command = new Command("map", "A map beside Dask, or through faults")
        {
            s_items, s_runs, s_onlyBatches, s_faults, s_long, s_table,
        };
        command.SetAction(async (parse, cancel) =>
        {
            var (sizes, runs) = (parse.GetValue(s_items) ?? [], parse.GetValue(s_runs));
            if (sizes.Append(runs).Min() < 1) throw new UsageException("--items and --runs take 1 or more.");
            if (parse.GetValue(s_faults)) return await MapFaults.Run(sizes.FirstOrDefault(1_000_000), cancel) ? 0 : 1;
            if (parse.GetValue(s_long))
            {
                return await LongMap.Run(sizes.FirstOrDefault(LongMap.UsualLeases), cancel) ? 0 : 1;
            }

            await (parse.GetValue(s_table)
                ? MapSpeed.RunTable(sizes.FirstOrDefault(1_000_000), runs, cancel)
                : MapSpeed.Run(sizes is [] ? [1_000, 100_000] : sizes, runs, parse.GetValue(s_onlyBatches), cancel));
            return 0;
        });
        return command;
    }
}
