using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;
using Orleans.Runtime;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>
/// Where callers sign in, no grain answers a program of another user that shows no admin's key. Whoever adds a grain
/// interface adds a call of it here.
/// </summary>
[Collection(SignedInFleet.Name)]
[IntegrationTier]
public sealed class EachGrainTests(SignedInFleet fleet, GrainClients clients) : IClassFixture<GrainClients>
{
    private static readonly RegionId s_east = new(SignedInFleet.East);
    private static readonly JobId s_job = new(s_east, new string('0', 26));

    private static readonly Dictionary<Type, Func<IGrainFactory, Task>> s_calls = new()
    {
        [typeof(IAccessGrain)] = grains => grains.GetGrain<IAccessGrain>(SignedInFleet.East).Ask(new AskKeys(0)),
        [typeof(IActivityGrain)] = grains => grains.GetGrain<IActivityGrain>(0).Of([]),
        [typeof(IApiGrain)] = grains => grains.GetGrain<IApiGrain>(0).Send(new("GET", "/api/v1/version", [], [])),
        [typeof(IAuditGrain)] = grains => grains.GetGrain<IAuditGrain>(0).List(new AuditQuery()),
        [typeof(IBusyNode)] = grains => Node(grains).AsReference<IBusyNode>().Activity(),
        [typeof(IClusterNews)] = grains =>
            Region(grains).AsReference<IClusterNews>().Take("none", new ClusterReport(9, false, [], [], "")),
        [typeof(ICoordinatorGrain)] = grains => grains.GetGrain<ICoordinatorGrain>(SignedInFleet.East).Wake(),
        [typeof(IDataUseGrain)] = grains => grains.GetGrain<IDataUseGrain>(0).Read(
            new SpentQuery { From = DateTimeOffset.UnixEpoch, To = DateTimeOffset.UtcNow }),
        [typeof(IStorageGrain)] = grains => grains.GetGrain<IStorageGrain>(0).Read(null, null),
        [typeof(IEventGrain)] = grains => grains.GetGrain<IEventGrain>(0).List(new EventQuery()),
        [typeof(IFailureGrain)] = grains => grains.GetGrain<IFailureGrain>(0).Recent(),
        [typeof(IFleetGrain)] = grains => grains.GetGrain<IFleetGrain>(0).Key(),
        [typeof(IGoodputGrain)] = grains => grains.GetGrain<IGoodputGrain>(0).Read(s_job, null),
        [typeof(IInspectorGrain)] = grains =>
            grains.GetGrain<IInspectorGrain>(0).Inspect(ActorKind.Region, SignedInFleet.East),
        [typeof(IJobGrain)] = grains => grains.GetGrain<IJobGrain>(s_job.ToString()).Ask(new DescribeJob(s_job)),
        [typeof(IJobTrackerGrain)] = grains => grains.GetGrain<IJobTrackerGrain>(0).Count(s_job),
        [typeof(IJournalGrain)] = grains => grains.GetGrain<IJournalGrain>(0).Read(new JournalQuery()),
        [typeof(ILedgerGrain)] = grains => grains.GetGrain<ILedgerGrain>(0).Spent(
            new SpentQuery { From = DateTimeOffset.UnixEpoch, To = DateTimeOffset.UtcNow }),
        [typeof(IMachineGrain)] = grains => Region(grains).AsReference<IMachineGrain>().Wake(),
        [typeof(IManagementGrain)] = grains => grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true),
        [typeof(IMirrorGrain)] = grains => grains.GetGrain<IMirrorGrain>(SignedInFleet.East).Wake(),
        [typeof(IListIndexGrain)] = grains => grains.GetGrain<IListIndexGrain>(0).Jobs(new JobQuery()),
        [typeof(INodeGrain)] = grains => Node(grains).Wake(),
        [typeof(IOpenGrain)] = grains => Region(grains).AsReference<IOpenGrain>().Peek(),
        [typeof(IQueryGrain)] = grains => grains.GetGrain<IQueryGrain>(0).Jobs(new JobQuery()),
        [typeof(IRegionGrain)] = grains => Region(grains).Ask(AskRegion.Now),
        [typeof(IRetryGrain)] = grains => grains.GetGrain<IRetryGrain>(0).Prepare(s_job, s_job),
        [typeof(ISeatGrain)] = grains => grains.GetGrain<ISeatGrain>(SignedInFleet.East).Wake(),
        [typeof(IScheduleGrain)] = grains => grains.GetGrain<IScheduleGrain>("us-east.none").Wake(),
        [typeof(IServiceGrain)] = grains => grains.GetGrain<IServiceGrain>("default/none").Wake(),
        [typeof(IServiceListGrain)] = grains => grains.GetGrain<IServiceListGrain>(0).List(),
        [typeof(ITaskGrain)] = grains => grains.GetGrain<ITaskGrain>(new TaskId(s_job, 0).ToString()).Wake(),
        [typeof(ITaskIndexGrain)] = grains => grains.GetGrain<ITaskIndexGrain>(0).Count(s_job),
        [typeof(ITaskNews)] = grains => Region(grains).AsReference<ITaskNews>().Touched(1),
        [typeof(ITimelineGrain)] = grains => grains.GetGrain<ITimelineGrain>(0).Read(
            new SpentQuery { From = DateTimeOffset.UnixEpoch, To = DateTimeOffset.UtcNow }),
        [typeof(ITrafficGrain)] = grains => grains.GetGrain<ITrafficGrain>("none").Rates(),
        [typeof(IViewGrain)] = grains =>
            grains.GetGrain<IViewGrain>(0).Show(ActorKind.Region, SignedInFleet.East, new ViewPage(1)),
        [typeof(IViewedGrain)] = grains => Region(grains).AsReference<IViewedGrain>().Shares(),
        [typeof(IUsageGrain)] = grains => grains.GetGrain<IUsageGrain>(SignedInFleet.East).Wake(),
        [typeof(IPoolGrain)] = grains => grains.GetGrain<IPoolGrain>(SignedInFleet.East).Wake(),
        [typeof(IVaultGrain)] = grains => grains.GetGrain<IVaultGrain>(SignedInFleet.East).Ask(new AskSecrets(0)),
        [typeof(IWatchGrain)] = grains => grains.GetGrain<IWatchGrain>(SignedInFleet.East).Keep(),
    };

    public static TheoryData<string> Interfaces() => [.. Found().Select(type => type.Name)];

    [Fact]
    public void Each_interface_has_a_call_here() =>
        Assert.Equal(Found(), s_calls.Keys.OrderBy(type => type.Name, StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Interfaces))]
    public async Task Answers_admins_only(string name)
    {
        Assert.SkipUnless(ConnectionOwner.Own == 0, "Only root can give a connection to another user.");
        var call = s_calls.Single(known => known.Key.Name == name).Value;
        Assert.Null(await clients.Admin.Silence(call));
        var answered = await Task.WhenAll(
            clients.Refused.Select(async client => await client.Silence(call) is null ? client.Name : null));
        Assert.Empty(answered.OfType<string>());
    }

    /// <summary>Also on a connection that an admin's key has opened.</summary>
    [Theory]
    [InlineData("/api/v1/keys", AccessRoles.Admin, 200)]
    [InlineData("/api/v1/keys", AccessRoles.Submitter, 403)]
    [InlineData("/api/v1/keys", null, 401)]
    [InlineData("/api/v1/../../data/artifacts", AccessRoles.Admin, 404)]
    public async Task The_grain_of_the_API_judges_each_request_by_its_key(string target, string? role, int status)
    {
        Assert.SkipUnless(ConnectionOwner.Own == 0, "Only root can give a connection to another user.");
        KeyValuePair<string, string>[] headers =
            role is null ? [] : [new("Authorization", $"Bearer {(await fleet.Key(role)).Token}")];
        ApiAnswer? answer = null;

        await clients.Admin.Silence(
            async grains => answer = await grains.GetGrain<IApiGrain>(0).Send(new("GET", target, headers, [])));

        Assert.Equal(status, answer?.Status);
    }

    [Fact]
    public async Task An_app_with_the_package_of_an_earlier_release_is_told_to_rebuild()
    {
        Assert.SkipUnless(ConnectionOwner.Own == 0, "Only root can give a connection to another user.");
        var refused = await Assert.ThrowsAsync<NotSupportedException>(
            () => clients.Admin.Silence(grains => grains.GetGrain<IFleetGrain>(0).Regions()));
        Assert.Contains("Rebuild it", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Notes_a_change_that_a_program_asks_of_a_machine_itself()
    {
        Assert.SkipUnless(ConnectionOwner.Own == 0, "Only root can give a connection to another user.");
        var job = new JobId(s_east, new string('2', 26));

        var noted = await CancelAndReadAudit(job);

        var note = Assert.Single(noted, entry => entry.Target == $"{job}");
        Assert.Equal((nameof(CancelJob), 404), (note.Call, note.Status));
    }

    [Fact]
    public async Task Notes_nothing_that_the_API_or_another_region_passes_on()
    {
        Assert.SkipUnless(ConnectionOwner.Own == 0, "Only root can give a connection to another user.");
        var (passed, last) = (new JobId(s_east, new string('3', 26)), new JobId(s_east, new string('4', 26)));
        foreach (var region in new[] { SignedInFleet.East, SignedInFleet.West })
        {
            var answer = await fleet.Ask(HttpMethod.Delete, $"/api/v1/jobs/{passed}", clients.AdminKey, region: region);
            Assert.Equal(404, answer.Status);
        }

        var noted = await CancelAndReadAudit(last);

        Assert.DoesNotContain(noted, entry => entry.Target == $"{passed}" || entry.Call == nameof(RegionBeat));
    }

    /// <summary>The newest entries, once this call is among them.</summary>
    private async Task<IReadOnlyList<AuditEntry>> CancelAndReadAudit(JobId job)
    {
        var cancel = new CancelJob(job, "enough", false);
        Assert.Null(await clients.Admin.Silence(grains => grains.GetGrain<IJobGrain>($"{job}").Ask(cancel)));
        var (admin, filter) = (fleet.As(clients.AdminKey), new AuditFilter { Region = SignedInFleet.East });
        IReadOnlyList<AuditEntry> noted = [];
        await SignedInFleet.Eventually(
            "a note of it",
            async () => (noted = (await admin.ListAuditAsync(filter)).Items).Any(entry => entry.Target == $"{job}"));
        return noted;
    }

    private static IEnumerable<Type> Found() => typeof(IMachineGrain).Assembly.GetTypes()
        .Where(type => type.IsInterface && type.IsAssignableTo(typeof(IAddressable)))
        .Where(type => !type.IsAssignableTo(typeof(IGrainObserver)))
        .Concat([typeof(IManagementGrain), typeof(IApiGrain)])
        .OrderBy(type => type.Name, StringComparer.Ordinal);

    private static IRegionGrain Region(IGrainFactory grains) => grains.GetGrain<IRegionGrain>(SignedInFleet.East);

    private static INodeGrain Node(IGrainFactory grains) => grains.GetGrain<INodeGrain>($"{SignedInFleet.East}/none");
}
