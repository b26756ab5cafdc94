namespace Lepton.Simulation.World;

/// <summary>The optional features of a simulated world.</summary>
/// <remarks>A new feature adds a property that is true under <see cref="SimulationOptions.WithAll"/>.</remarks>
internal sealed class Features(int seed, SimulationOptions options)
{
    /// <summary>Regions have buddies, and are lost, cut off and evacuated.</summary>
    public bool Buddies => options.WithAll || (options.WithBuddies
        ?? (MayDraw && BuddyPlan.IsDrawn((ulong)seed) && (!options.WithPools || seed % 4 == 0)));

    public bool Budgets => options.WithAll || (options.WithBudgets ?? (MayDraw && BudgetPlan.IsDrawn((ulong)seed)));

    /// <summary>Regions rent machines, on demand and on spot.</summary>
    public bool Pools => options.WithAll || options.WithPools;

    public bool Services => options.WithAll || options.WithServices;

    /// <summary>Jobs of every kind build environments and fetch inputs.</summary>
    public bool Setups => options.WithAll;

    /// <summary>Regions are closed to all work for a while.</summary>
    public bool Evacuations => options.WithAll;

    /// <summary>The disks of regions fill for a while.</summary>
    public bool FullDisks => options.WithAll && seed % 7 == 6;

    /// <summary>Queues put short work first, and programs report their progress.</summary>
    public bool ShortestFirst => options.WithAll;

    /// <summary>Nodes become sick, and programs hang.</summary>
    public bool Sickness => options.WithAll;

    /// <summary>Members of gangs exit with 0 when a peer goes.</summary>
    public bool MembersQuit => options.WithAll;

    /// <summary>Some steps are maps, whose items may fail or kill their workers.</summary>
    public bool Maps => options.WithMaps ?? options.WithAll;

    /// <summary>Schedules submit jobs, and their users pause, resume and update them.</summary>
    public bool Schedules => options.WithSchedules ?? options.WithAll;

    /// <summary>Checkpoints are large, so their transfers take time and fail.</summary>
    public bool Transfers => options.WithTransfers ?? options.WithAll;

    /// <summary>Gangs have roles, and some end with one of them.</summary>
    public bool Roles => options.WithRoles ?? options.WithAll;

    /// <summary>Quotas are those of the fleet, and their shares follow demand.</summary>
    public bool FleetQuotas => options.WithAll && seed % 2 == 1;

    /// <summary>The arguments of <c>lepton simulate faults</c> that select these features.</summary>
    public string Arguments => options.WithAll ? " --all"
        : (options.WithServices ? " --services" : "") + (options.WithBuddies == true ? " --buddies" : "")
            + (options.WithBudgets == true ? " --budgets" : "") + (options.WithPools ? " --pools" : "");

    private bool MayDraw => options is { Rates: null, Plant: null, WithServices: false };
}
