using Lepton.Specs;

namespace Lepton.Hosting;

/// <summary>
/// Reads a <see cref="RegionConfiguration"/> from YAML or JSON (comments are fine in both). A field it does not know is an error, and every
/// error is told at once with file, line and column.
/// </summary>
public static partial class RegionConfigurationFile
{
    /// <exception cref="InvalidDataException">Not there, unreadable, or wrong: the message has every error, each on a line of its own.</exception>
    public static RegionConfiguration Read(string path)
    {
        SettingsFile file;
        try
        {
            file = SettingsFile.Read(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InvalidDataException(
                $"The region file '{path}' cannot be read: {e.Message.TrimEnd('.')}. Check the path.", e);
        }

        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        var configuration = From(file, folder);
        SecretText.RequirePrivate(path, configuration.Store.Postgres, configuration.Cluster?.Redis, configuration.Cluster?.AzureTables);
        if (configuration.Webhooks?.Any(webhook => webhook.Secret.Named is null) == true
            || configuration.Artifacts?.SecretKey is { Named: null }
            || configuration.Providers.Any(provider => provider.Ec2?.SecretKey is { Named: null })
            || configuration.Stores?.Any(store => store.SecretKey is { Named: null }) == true)
        {
            SecretText.RequireUnreadable(path);
        }

        configuration = configuration with { FileFolder = folder };
        PoolSection.RequireCommands(configuration, path);
        return configuration with { DataFolder = Path.GetFullPath(configuration.DataFolder, folder) };
    }

    /// <param name="name">What the text is called in messages.</param>
    /// <exception cref="InvalidDataException">Wrong: the message has every error.</exception>
    public static RegionConfiguration Parse(string text, string name) => From(SettingsFile.Parse(text, name), Environment.CurrentDirectory);

    private static RegionConfiguration From(SettingsFile file, string folder)
    {
        var configuration = file.Root is { } root ? Whole(root) : null;
        // What could not be read stands in for nothing: only what was read is judged.
        var judged = configuration is null ? [] : RegionConfigurationValidator.Errors(configuration).Where(e => !file.IsWrong(e.Path)).ToList();
        foreach (var error in judged) file.Add(error.Path, error.Message, error.Hint);
        // Where an earlier version has made a folder of that very name, the region's data lie in it.
        if (configuration is not null && !file.IsWrong("dataFolder") && RegionWarnings.VariableIn(configuration.DataFolder) is { } variable
            && !Directory.Exists(Path.GetFullPath(configuration.DataFolder, folder)))
        {
            file.Add(
                "dataFolder", $"dataFolder is '{configuration.DataFolder}'.",
                $"Write the folder out: only shells know what {variable} is.");
        }

        return file.Errors.IsEmpty ? configuration! : throw new InvalidDataException(string.Join(Environment.NewLine, file.Errors));
    }

    private const int UsualSiloPort = 11111;
    private const string UsualGateway = "127.0.0.1:30001";
    private const string UsualHttp = "http://127.0.0.1:8080/";

    private static RegionConfiguration Whole(SettingsMap map)
    {
        map.Require("region", "us-east").Require("dataFolder", "data/us-east").Require("fleet", "[...]");
        var fleet = (map.Maps("fleet") ?? []).Select(Member).ToList();
        // Where machines have one address each, the ports inside of them need not differ, so they need not be said.
        var isPublic = fleet.Exists(f => f.Https is not null);
        if (!isPublic) map.Require("siloPort", "11111");
        var configuration = new RegionConfiguration
        {
            Region = map.Text("region") ?? "",
            SiloPort = map.Whole("siloPort") ?? (isPublic ? UsualSiloPort : 0),
            DataFolder = map.Text("dataFolder") ?? "",
            Fleet = fleet,
            Https = map.Map("https") is { } https ? RegionHttps.Read(https) : new(),
            PrivateAddress = map.Text("privateAddress"),
            Store = map.Map("store") is { } store ? RegionStore.Read(store) : new(),
            Cluster = map.Map("cluster") is { } cluster ? RegionSilos.Read(cluster) : null,
            Times = map.Map("times") is { } times ? Times(times) : new(),
            Limits = map.Map("limits") is { } limits ? Limits(limits) : new(),
            Planning = map.Map("planning") is { } planning ? Planning(planning) : new(),
            Rebalancing = map.Map("rebalancing") is { } moves ? RegionRebalancing.Read(moves) : new(),
            Retention = map.Map("retention") is { } retention ? Retention(retention) : new(),
            SignIn = map.Map("signIn") is { } signIn ? RegionSignIn.Read(signIn) : null,
            Log = map.Text("log") ?? "error",
            Prices = map.Maps("prices")?.Select(Price).ToList(),
            Links = map.Maps("links")?.Select(Link).ToList(),
            Queues = map.Maps("queues")?.Select(QueueEntry.Read).ToList(),
            Budgets = map.Maps("budgets")?.Select(BudgetEntry.Read).ToList(),
            Buddies = map.Texts("buddies"),
            Webhooks = map.Maps("webhooks")?.Select(WebhookEntry.Read).ToList(),
            Stores = map.Maps("stores")?.Select(StoreEntry.Read).ToList(),
            Artifacts = map.Map("artifacts") is { } artifacts ? StoreEntry.Read(artifacts) : null,
            Services = map.Map("services") is { } services ? RegionServices.Read(services) : null,
        };
        configuration = PoolSection.Read(map, configuration);
        map.Done();
        return configuration;
    }

    private static FleetMember Member(SettingsMap map)
    {
        map.Require("region", "us-east");
        var https = map.Text("https");
        if (https is null) map.Require("gateway", UsualGateway).Require("http", UsualHttp);
        var (gateway, http) = https is null ? ("", "") : (UsualGateway, UsualHttp);
        var member = new FleetMember(map.Text("region") ?? "", map.Text("gateway") ?? gateway, map.Text("http") ?? http)
        {
            Https = https,
            Residency = map.Texts("residency") ?? [],
            SeatOnly = map.Flag("seatOnly") ?? false,
        };
        map.Done();
        return member;
    }

    private static RegionTimes Times(SettingsMap map)
    {
        var usual = new RegionTimes();
        var times = new RegionTimes
        {
            NodeLease = map.Time("nodeLease") ?? usual.NodeLease,
            HeartbeatEvery = map.Time("heartbeatEvery") ?? usual.HeartbeatEvery,
            LeaseMargin = map.Time("leaseMargin") ?? usual.LeaseMargin,
            DelegationLease = map.Time("delegationLease") ?? usual.DelegationLease,
            RegionBeatEvery = map.Time("regionBeatEvery") ?? usual.RegionBeatEvery,
            OutageLease = map.Time("outageLease") ?? usual.OutageLease,
            CallDrain = map.Time("callDrain") ?? usual.CallDrain,
        };
        map.Done();
        return times;
    }

    private static RegionLimits Limits(SettingsMap map)
    {
        var usual = new RegionLimits();
        var limits = new RegionLimits
        {
            StoreBytes = map.Size("storeBytes") ?? usual.StoreBytes,
            StoreQueue = map.Whole("storeQueue") ?? usual.StoreQueue,
            ArtifactBytes = map.Size("artifactBytes") ?? usual.ArtifactBytes,
            LogBytesPerAttempt = map.Size("logBytesPerAttempt") ?? usual.LogBytesPerAttempt,
            Inbox = map.Whole("inbox") ?? usual.Inbox,
            AssignmentsPerPass = map.Whole("assignmentsPerPass") ?? usual.AssignmentsPerPass,
            Jobs = map.Whole("jobs"),
            JobBytes = map.Size("jobBytes"),
            TeamJobs = map.Whole("teamJobs"),
            TeamJobBytes = map.Size("teamJobBytes"),
        };
        map.Done();
        return limits;
    }

    private static RegionPlanning Planning(SettingsMap map)
    {
        var usual = new RegionPlanning();
        var planning = new RegionPlanning
        {
            StandbyNodes = map.Whole("standbyNodes") ?? usual.StandbyNodes,
            StandbyPercent = map.Number("standbyPercent") ?? usual.StandbyPercent,
            RepairPercent = map.Number("repairPercent") ?? usual.RepairPercent,
            MinimumRun = map.Time("minimumRun") ?? usual.MinimumRun,
            ReserveAfter = map.Time("reserveAfter") ?? usual.ReserveAfter,
            Reservations = map.Whole("reservations") ?? usual.Reservations,
            LoadWeight = map.Number("loadWeight") ?? usual.LoadWeight,
            PriceWeight = map.Number("priceWeight") ?? usual.PriceWeight,
            LatencyWeight = map.Number("latencyWeight") ?? usual.LatencyWeight,
            UsageHalfLife = map.Time("usageHalfLife"),
        };
        map.Done();
        return planning;
    }

    private static RetentionOptions Retention(SettingsMap map)
    {
        var usual = new RetentionOptions();
        var retention = new RetentionOptions
        {
            Jobs = map.Time("jobs") ?? usual.Jobs,
            Guests = map.Time("guests") ?? usual.Guests,
            Logs = map.Time("logs") ?? usual.Logs,
            Artifacts = map.Time("artifacts") ?? usual.Artifacts,
            Audit = map.Time("audit") ?? usual.Audit,
            MaxAuditEntries = map.Whole("auditEntries") ?? usual.MaxAuditEntries,
            MaxLogBytes = map.Size("logBytes") ?? usual.MaxLogBytes,
            MaxArtifactBytes = map.Size("artifactBytes") ?? usual.MaxArtifactBytes,
            SweepEvery = map.Time("sweepEvery") ?? usual.SweepEvery,
        };
        map.Done();
        return retention;
    }

    private static PriceEntry Price(SettingsMap map)
    {
        map.Require("item", "cpu").Require("usdPerHour", "0.05");
        var price = new PriceEntry(map.Text("item") ?? "", map.Number("usdPerHour") ?? 0, map.Number("spotUsdPerHour"));
        map.Done();
        return price;
    }

    private static LinkEntry Link(SettingsMap map)
    {
        map.Require("to", "eu-west").Require("roundTripMs", "80").Require("megabitPerSecond", "1000").Require("egressUsdPerGb", "0.02");
        var link = new LinkEntry(
            map.Text("to") ?? "", (double)(map.Number("roundTripMs") ?? 0), (double)(map.Number("megabitPerSecond") ?? 1), map.Number("egressUsdPerGb") ?? 0);
        link = link with { MaxMegabitPerSecond = (double?)map.Number("maxMegabitPerSecond") };
        map.Done();
        return link;
    }
}
