using System.Globalization;
using System.Net.Http.Headers;
using Lepton.Client.Http;
using Lepton.Client.Wire;

namespace Lepton.Client;

public abstract partial class LeptonClient
{
    public Task<TaskDetail> GetTaskAsync(string id, CancellationToken cancel = default) =>
        Get(TaskPath(id), LeptonJson.Default.TaskDetail, cancel);

    public Task<Page<TaskSummary>> ListTasksAsync(TaskFilter filter, CancellationToken cancel = default) =>
        Get(Tasks("api/v1/tasks", filter), LeptonJson.Default.PageTaskSummary, cancel);

    public Task<TaskComparison> CompareAsync(TaskFilter filter, CancellationToken cancel = default) =>
        Get(Tasks("api/v1/compare", filter), LeptonJson.Default.TaskComparison, cancel);

    public Task<TaskSeries> GetMetricsAsync(string id, MetricFilter filter, CancellationToken cancel = default)
    {
        var query = new Query($"{TaskPath(id)}/metrics").With("attempt", filter.Attempt).With("points", filter.Points);
        foreach (var name in filter.Names) query.With("name", name);
        return Get(query.ToString(), LeptonJson.Default.TaskSeries, cancel);
    }

    private static string Tasks(string path, TaskFilter filter)
    {
        var query = new Query(path)
            .With("job", filter.Job)
            .With("state", string.Join(',', filter.States))
            .With("name", filter.JobName)
            .With("queue", filter.Queue)
            .With("user", filter.User)
            .With("region", filter.Region)
            .With("owner", filter.Owner)
            .With("filter", filter.Filter)
            .With("sort", filter.Sort)
            .With("limit", filter.Limit)
            .With("cursor", filter.Cursor);
        foreach (var (name, value) in filter.Labels) query.With("label", $"{name}={value}");
        return query.ToString();
    }

    public Task<CancelAccepted> CancelTaskAsync(string id, CancelOptions options, CancellationToken cancel = default) =>
        Delete(TaskPath(id), options, cancel);

    public Task<MoveAccepted> MoveTaskAsync(string id, MoveOptions options, CancellationToken cancel = default)
    {
        var query = new Query($"{TaskPath(id)}:move")
            .With("to", options.To)
            .With("restart", options.Restart)
            .With("rehearse", options.Rehearse)
            .With("reason", options.Reason)
            .ToString();
        return Read(() => Post(query, "{}", null), LeptonJson.Default.MoveAccepted, cancel);
    }

    public Task<TaskExplanation> ExplainAsync(string id, CancellationToken cancel = default) =>
        Get($"{TaskPath(id)}/explain", LeptonJson.Default.TaskExplanation, cancel);

    public async Task<LogPage> ReadLogAsync(string id, LogRead read, CancellationToken cancel = default)
    {
        var query = new Query($"{TaskPath(id)}/logs")
            .With("attempt", read.Attempt)
            .With("offset", read.Offset)
            .With("limit", read.Limit)
            .ToString();
        using var response = await Send(() => new HttpRequestMessage(HttpMethod.Get, query), cancel);
        byte[] bytes;
        try
        {
            bytes = await response.Content.ReadAsByteArrayAsync(cancel);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            throw _wire.Unreachable(e);
        }

        return new LogPage
        {
            Task = Header(response, LeptonHeaders.LogTask),
            TaskState = Header(response, LeptonHeaders.LogTaskState),
            Attempt = (int)Number(response, LeptonHeaders.LogAttempt),
            NewestAttempt = (int)Number(response, LeptonHeaders.LogNewestAttempt),
            Offset = Number(response, LeptonHeaders.LogOffset),
            First = Number(response, LeptonHeaders.LogFirst),
            Length = Number(response, LeptonHeaders.LogLength),
            Complete = Header(response, LeptonHeaders.LogComplete) == "true",
            CopyOf = Maybe(response, LeptonHeaders.LogCopyOf),
            LastHeardAt = Maybe(response, LeptonHeaders.LogLastHeardAt) is { } at
                ? DateTimeOffset.Parse(at, CultureInfo.InvariantCulture)
                : null,
            Bytes = bytes,
        };
    }

    public Task<TaskCheckpoints> ListCheckpointsAsync(string id, CancellationToken cancel = default) =>
        Get($"{TaskPath(id)}/checkpoints", LeptonJson.Default.TaskCheckpoints, cancel);

    public Task<OutputContent> OpenCheckpointFileAsync(
        string id, string checkpoint, string name, long offset = 0, CancellationToken cancel = default) =>
        OpenFile($"{TaskPath(id)}/checkpoints/{Query.Segments($"{checkpoint}/{name}")}", id, name, offset, cancel);

    public Task<OutputContent> OpenOutputAsync(
        string id, string name, long offset = 0, CancellationToken cancel = default) =>
        OpenFile($"{TaskPath(id)}/outputs/{Query.Segments(name)}", id, name, offset, cancel);

    private async Task<OutputContent> OpenFile(
        string path, string id, string name, long offset, CancellationToken cancel)
    {
        var response = await Open(
            () =>
            {
                var request = new HttpRequestMessage(HttpMethod.Get, path);
                if (offset > 0) request.Headers.Range = new RangeHeaderValue(offset, null);
                return request;
            },
            cancel);
        var part = response.Content.Headers.ContentRange;
        var size = part?.Length ?? response.Content.Headers.ContentLength;
        if (response.Headers.ETag is { Tag: var tag } && size is { } bytes && (part?.From ?? 0) == offset)
        {
            return new OutputContent(tag.Trim('"'), bytes, await response.Content.ReadAsStreamAsync(cancel));
        }

        using (response)
        {
            throw LeptonException.Of(
                ProblemCodes.UnexpectedAnswer,
                $"{response.RequestMessage?.RequestUri} does not say what it sends, or not from byte {offset} on.",
                "Client and server may be of different versions: compare `lepton version`.");
        }
    }

    /// <summary>An id that names a group, such as <c>sweep/train/1</c>, travels as one segment.</summary>
    private static string TaskPath(string id) => id.Split('/', 2) is not [_, var rest] || rest.All(char.IsAsciiDigit)
        ? $"api/v1/tasks/{Query.Segments(id)}"
        : $"api/v1/tasks/{Uri.EscapeDataString(id)}";

    private static string? Maybe(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var values) ? values.First() : null;

    private static string Header(HttpResponseMessage response, string name) =>
        Maybe(response, name)
            ?? throw LeptonException.Of(
                ProblemCodes.UnexpectedAnswer,
                $"{response.RequestMessage?.RequestUri} answered without the header {name}.",
                "Client and server may be of different versions: compare `lepton version`.");

    private static long Number(HttpResponseMessage response, string name) =>
        long.TryParse(Header(response, name), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw LeptonException.Of(ProblemCodes.UnexpectedAnswer, $"Header {name} is '{Header(response, name)}', not a number.");
}
