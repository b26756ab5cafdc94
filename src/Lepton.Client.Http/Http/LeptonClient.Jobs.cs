using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;
using Lepton.Client.Http;
using Lepton.Client.Wire;

namespace Lepton.Client;

public abstract partial class LeptonClient
{
    private string? _serverRegion;

    public async Task<SubmitAccepted> SubmitAsync(string specJson, SubmitOptions options, CancellationToken cancel = default)
    {
        var key = options.IdempotencyKey ?? SubmitKey.NewFor(await ServerRegion(cancel));
        try
        {
            var job = await Read(
                () => Post("api/v1/tasks", specJson, key, options.TraceParent),
                LeptonJson.Default.SubmitAccepted,
                cancel);
            _wire.Log?.Submitted(job.Job, job.Name, job.Tasks);
            return job;
        }
        catch (LeptonException e) when (e.Code is ProblemCodes.ServerUnreachable or ProblemCodes.UnexpectedAnswer or ProblemCodes.UnknownWhetherAccepted)
        {
            throw LeptonException.Of(
                e.Code,
                e.Code == ProblemCodes.ServerUnreachable ? $"{e.Message} It is unknown whether the job was accepted." : e.Message,
                $"Submit again with --idempotency-key {key}: it is accepted once, however often it is sent.",
                e.Problem.Errors,
                e.RetryAfter,
                e);
        }
    }

    public async Task<string> UploadAsync(
        Stream content, IReadOnlyList<string>? within = null, CancellationToken cancel = default)
    {
        // This call leaves a lost server, so the content goes where the next submit will.
        var region = (await GetVersionAsync(cancel)).Region;
        if (within?.Contains(region) == false)
        {
            throw LeptonException.Of(
                ProblemCodes.ResidencyForbids,
                $"The content may be in {string.Join(", ", within)} only, and this client calls {region}.",
                "Connect to one of these regions.");
        }

        var server = Failover?.Current ?? _wire.Http.BaseAddress!;
        return await new ArtifactUpload(_wire, Uploads ?? _wire.Http, server).Store(content, within, cancel);
    }

    public Task<SpecCheck> ValidateAsync(string specJson, CancellationToken cancel = default) =>
        Read(() => Post("api/v1/tasks:validate", specJson, null), LeptonJson.Default.SpecCheck, cancel);

    public Task<SubmitOutlook> DryRunAsync(string specJson, CancellationToken cancel = default) =>
        Read(() => Post("api/v1/tasks?dryRun=true", specJson, null), LeptonJson.Default.SubmitOutlook, cancel);

    public Task<JobDetail> GetJobAsync(string id, CancellationToken cancel = default) =>
        Get($"api/v1/jobs/{Query.Segments(id)}", LeptonJson.Default.JobDetail, cancel);

    public Task<JobChange> UpdateJobAsync(string id, JobUpdate update, CancellationToken cancel = default)
    {
        var limit = (long?)update.TimeLimit?.TotalMilliseconds is { } ms
            ? FormattableString.Invariant($"{ms}ms")
            : null;
        var path = new Query($"api/v1/jobs/{Query.Segments(id)}:update")
            .With("priority", update.Priority).With("queue", update.Queue).With("timeLimit", limit).ToString();
        return Read(() => Post(path, "{}", null), LeptonJson.Default.JobChange, cancel);
    }

    public Task<JobChange> HoldJobAsync(string id, string? reason = null, CancellationToken cancel = default)
    {
        var path = new Query($"api/v1/jobs/{Query.Segments(id)}:hold").With("reason", reason).ToString();
        return Read(() => Post(path, "{}", null), LeptonJson.Default.JobChange, cancel);
    }

    public Task<JobChange> ReleaseJobAsync(string id, CancellationToken cancel = default) =>
        Read(() => Post($"api/v1/jobs/{Query.Segments(id)}:release", "{}", null), LeptonJson.Default.JobChange, cancel);

    public Task<JobDetail> KeepJobAsync(string id, bool keep = true, CancellationToken cancel = default)
    {
        var path = $"api/v1/jobs/{Query.Segments(id)}/keep";
        return Read(
            () => keep
                ? new HttpRequestMessage(HttpMethod.Put, path)
                {
                    Content = new StringContent("{}", Encoding.UTF8, "application/json"),
                }
                : new HttpRequestMessage(HttpMethod.Delete, path),
            LeptonJson.Default.JobDetail,
            cancel);
    }

    public Task<DeletionReport> DeleteJobsAsync(DeleteOptions options, CancellationToken cancel = default)
    {
        var age = (long?)options.OlderThan?.TotalMilliseconds is { } ms ? FormattableString.Invariant($"{ms}ms") : null;
        var query = new Query("api/v1/jobs:delete").With("olderThan", age).With("cursor", options.Cursor)
            .With("workingFiles", options.WorkingFilesOnly).With("dryRun", options.DryRun);
        var filter = options.Filter ?? new();
        (string, string?)[] choice =
        [
            ("name", filter.Name), ("queue", filter.Queue), ("user", filter.User), ("id", filter.IdPrefix),
            ("owner", filter.Owner), ("filter", filter.Filter), ("live", filter.LiveOnly ? "true" : null),
            ("state", filter.States.IsEmpty ? null : string.Join(',', filter.States)),
            .. options.Ids.Select(id => ("job", (string?)id)),
            .. filter.Labels.Select(label => ("label", (string?)$"{label.Key}={label.Value}")),
        ];

        // The server refuses a blank value. An empty one would be left out, and so choose more jobs.
        foreach (var (name, value) in choice) query.With(name, value is "" ? " " : value);
        return Read(() => Post(query.ToString(), "{}", null), LeptonJson.Default.DeletionReport, cancel);
    }

    public Task<TaskEnds> WaitForEndsAsync(string id, EndsFilter filter, CancellationToken cancel = default)
    {
        var query = new Query($"api/v1/jobs/{Query.Segments(id)}/ends")
            .With("cursor", filter.Cursor)
            .With("limit", filter.Limit)
            .With("wait", filter.WaitSeconds);
        foreach (var name in filter.Inline) query.With("inline", name);
        return Get(query.ToString(), LeptonJson.Default.TaskEnds, cancel);
    }

    public Task<JobGoodput> GetGoodputAsync(string id, int? task = null, CancellationToken cancel = default)
    {
        var query = new Query($"api/v1/jobs/{Query.Segments(id)}/goodput").With("task", task);
        return Get(query.ToString(), LeptonJson.Default.JobGoodput, cancel);
    }

    public Task<JobProgress> GetProgressAsync(string id, CancellationToken cancel = default) =>
        Get($"api/v1/jobs/{Query.Segments(id)}/progress", LeptonJson.Default.JobProgress, cancel);

    public Task<MapPage> ReadMapAsync(string id, MapQuery query, CancellationToken cancel = default)
    {
        var path = new Query($"api/v1/jobs/{Query.Segments(id)}/map")
            .With("step", query.Step).With("ordered", query.Ordered).With("from", query.From).With("wait", query.Wait);
        return Get(path.ToString(), LeptonJson.Default.MapPage, cancel);
    }

    public async Task<Stream> OpenMapRangeAsync(
        string id, int first, string? stepName = null, CancellationToken cancel = default)
    {
        var path = new Query(FormattableString.Invariant($"api/v1/jobs/{Query.Segments(id)}/map/{first}"));
        var uri = path.With("step", stepName).ToString();
        var response = await Open(() => new HttpRequestMessage(HttpMethod.Get, uri), cancel);
        return await response.Content.ReadAsStreamAsync(cancel);
    }

    public Task<Page<JobSummary>> ListJobsAsync(JobFilter filter, CancellationToken cancel = default)
    {
        var query = new Query("api/v1/jobs")
            .With("name", filter.Name)
            .With("state", string.Join(',', filter.States))
            .With("queue", filter.Queue)
            .With("user", filter.User)
            .With("live", filter.LiveOnly)
            .With("id", filter.IdPrefix)
            .With("owner", filter.Owner)
            .With("filter", filter.Filter)
            .With("sort", filter.Sort)
            .With("limit", filter.Limit)
            .With("cursor", filter.Cursor);
        foreach (var (name, value) in filter.Labels) query.With("label", $"{name}={value}");
        return Get(query.ToString(), LeptonJson.Default.PageJobSummary, cancel);
    }

    public async Task<SubmitAccepted> RetryJobAsync(string id, RetryOptions options, CancellationToken cancel = default)
    {
        var key = options.IdempotencyKey ?? SubmitKey.NewFor(await ServerRegion(cancel));
        var query = new Query($"api/v1/jobs/{Query.Segments(id)}:retry").With("failed", options.OnlyFailed)
            .With("task", options.Task);
        if (options.Resume is { } resume) query.With("resume", resume ? "true" : "false");

        // Servers and proxies refuse a URL of more than 8 KiB.
        var isLong = options.Changes.Sum(change => Uri.EscapeDataString(change).Length) > 4_000;
        var path = (isLong ? ["-"] : options.Changes).Aggregate(query, (all, one) => all.With("set", one)).ToString();
        var body = isLong ? new JsonArray([.. options.Changes.Select(one => (JsonNode)one)]).ToJsonString() : "{}";
        return await Read(() => Post(path, body, key, options.TraceParent), LeptonJson.Default.SubmitAccepted, cancel);
    }

    public Task<CancelAccepted> CancelJobAsync(string id, CancelOptions options, CancellationToken cancel = default) =>
        Delete($"api/v1/jobs/{Query.Segments(id)}", options, cancel);

    private Task<CancelAccepted> Delete(
        string path, CancelOptions options, CancellationToken cancel, [CallerMemberName] string method = "")
    {
        var query = new Query(path)
            .With("reason", options.Reason)
            .With("force", options.Force)
            .With("state", string.Join(',', options.States))
            .ToString();
        return Read(
            () => new HttpRequestMessage(HttpMethod.Delete, query), LeptonJson.Default.CancelAccepted, cancel, method);
    }

    private static HttpRequestMessage Post(string path, string text, string? key, string? traceParent = null)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, path)
        {
            Content = new StringContent(text, Encoding.UTF8, text.AsSpan().TrimStart() is [] or ['{' or '[', ..] ? "application/json" : "application/yaml"),
        };
        if (key is not null) request.Headers.Add(LeptonHeaders.IdempotencyKey, key);

        // HttpClient would name a span of its own, which the app may never send.
        if ((traceParent ?? Activity.Current?.Id) is { } parent) request.Headers.Add("traceparent", parent);
        return request;
    }

    /// <summary>The region for a new key. Where there is a choice, it is one that has just answered.</summary>
    private async Task<string> ServerRegion(CancellationToken cancel) => Failover is { Others.IsEmpty: false }
        ? Failover.RecentRegion ?? (await GetVersionAsync(cancel)).Region
        : _serverRegion ??= (await GetVersionAsync(cancel)).Region;
}
