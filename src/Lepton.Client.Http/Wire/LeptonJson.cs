using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Lepton.Client.Wire;

/// <summary>JSON of the REST API: camelCase, strict numbers, absent instead of null. Generated at build time: no reflection, quick to start.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    NumberHandling = JsonNumberHandling.Strict,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Problem))]
[JsonSerializable(typeof(SubmitAccepted))]
[JsonSerializable(typeof(SpecCheck))]
[JsonSerializable(typeof(SubmitOutlook))]
[JsonSerializable(typeof(JobDetail))]
[JsonSerializable(typeof(JobProgress))]
[JsonSerializable(typeof(Page<JobSummary>))]
[JsonSerializable(typeof(CancelAccepted))]
[JsonSerializable(typeof(MoveAccepted))]
[JsonSerializable(typeof(NodeHeld))]
[JsonSerializable(typeof(NodeRepairRun))]
[JsonSerializable(typeof(NodeRemoved))]
[JsonSerializable(typeof(RegionRemoved))]
[JsonSerializable(typeof(InvitationDetail))]
[JsonSerializable(typeof(SettingsChange))]
[JsonSerializable(typeof(TaskDetail))]
[JsonSerializable(typeof(Page<TaskSummary>))]
[JsonSerializable(typeof(Page<TaskAttempt>))]
[JsonSerializable(typeof(TaskExplanation))]
[JsonSerializable(typeof(Page<RegionDetail>))]
[JsonSerializable(typeof(Page<NodeDetail>))]
[JsonSerializable(typeof(Page<DeviceItem>))]
[JsonSerializable(typeof(Page<FleetEvent>))]
[JsonSerializable(typeof(Page<SiloDetail>))]
[JsonSerializable(typeof(CostReport))]
[JsonSerializable(typeof(Feedback))]
[JsonSerializable(typeof(TaskSeries))]
[JsonSerializable(typeof(TaskCheckpoints))]
[JsonSerializable(typeof(TaskComparison))]
[JsonSerializable(typeof(WatchSnapshot))]
[JsonSerializable(typeof(WatchDelta))]
[JsonSerializable(typeof(WatchEvents))]
[JsonSerializable(typeof(RebalancingDetail))]
[JsonSerializable(typeof(PassResult))]
[JsonSerializable(typeof(PlanInputs))]
[JsonSerializable(typeof(Page<PlanDetail>))]
[JsonSerializable(typeof(Page<QueueDetail>))]
[JsonSerializable(typeof(GrainDetail))]
[JsonSerializable(typeof(WhoAmI))]
[JsonSerializable(typeof(NewApiKey))]
[JsonSerializable(typeof(ApiKeyCreated))]
[JsonSerializable(typeof(Page<ApiKeyDetail>))]
[JsonSerializable(typeof(Page<AuditEntry>))]
[JsonSerializable(typeof(NewSecret))]
[JsonSerializable(typeof(Page<SecretDetail>))]
[JsonSerializable(typeof(Page<ServiceDetail>))]
[JsonSerializable(typeof(ServiceScale))]
[JsonSerializable(typeof(SignInWish))]
[JsonSerializable(typeof(SignInAsked))]
[JsonSerializable(typeof(SignInPoll))]
[JsonSerializable(typeof(SignInAnswer))]
[JsonSerializable(typeof(ServerVersion))]
[JsonSerializable(typeof(Health))]
[JsonSerializable(typeof(JsonElement))]
public sealed partial class LeptonJson : JsonSerializerContext;
