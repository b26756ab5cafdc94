using Lepton.Client.Http;
using Lepton.Client.Wire;

namespace Lepton.Client;

public abstract partial class LeptonClient
{
    private const string Schedules = "api/v1/schedules";

    public Task<ScheduleDetail> ApplyScheduleAsync(string specJson, CancellationToken cancel = default) =>
        Read(() => Post(Schedules, specJson, null), LeptonJson.Default.ScheduleDetail, cancel);

    public Task<Page<ScheduleDetail>> ListSchedulesAsync(string? team = null, CancellationToken cancel = default) =>
        Get(new Query(Schedules).With("team", team).ToString(), LeptonJson.Default.PageScheduleDetail, cancel);

    public Task<ScheduleDetail> GetScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        Get(Schedule(name, "", team), LeptonJson.Default.ScheduleDetail, cancel);

    public Task<ScheduleDetail> PauseScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        Read(() => Post(Schedule(name, ":pause", team), "{}", null), LeptonJson.Default.ScheduleDetail, cancel);

    public Task<ScheduleDetail> ResumeScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        Read(() => Post(Schedule(name, ":resume", team), "{}", null), LeptonJson.Default.ScheduleDetail, cancel);

    public Task<SubmitAccepted> RunScheduleAsync(
        string name, string? team = null, string? idempotencyKey = null, CancellationToken cancel = default)
    {
        var key = idempotencyKey ?? Guid.NewGuid().ToString("N");
        return Read(() => Post(Schedule(name, ":run", team), "{}", key), LeptonJson.Default.SubmitAccepted, cancel);
    }

    public Task<ScheduleDetail> RemoveScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        Read(() => new(HttpMethod.Delete, Schedule(name, "", team)), LeptonJson.Default.ScheduleDetail, cancel);

    private static string Schedule(string name, string verb, string? team) =>
        new Query($"{Schedules}/{Uri.EscapeDataString(name)}{verb}").With("team", team).ToString();
}
