using System.Text.Json;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace Lepton.Kubernetes.Bridge;

/// <summary>The many ways in which a call to the API server fails, as one.</summary>
internal static class ApiFailure
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    public static bool Is(Exception failure) => failure is HttpOperationException or KubernetesException
        or HttpRequestException or IOException or JsonException or OperationCanceledException;

    /// <param name="what">As in "read the Secret x".</param>
    /// <exception cref="IOException">The call has failed, or got no answer in time.</exception>
    public static async Task<T> Guard<T>(string what, Func<CancellationToken, Task<T>> call, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(s_patience);
        try
        {
            return await call(limit.Token);
        }
        catch (Exception failure) when (Is(failure))
        {
            cancel.ThrowIfCancellationRequested();
            throw new IOException(Words(what, failure), failure);
        }
    }

    public static string Words(string what, Exception failure) => $"Cannot {what}: {Why(failure).TrimEnd('.')}.";

    private static string Why(Exception failure)
    {
        if (failure is OperationCanceledException) return "the API server does not answer";
        if (failure is not HttpOperationException { Response: { } answer }) return failure.Message;
        try
        {
            return KubernetesJson.Deserialize<V1Status>(answer.Content ?? "")?.Message ?? failure.Message;
        }
        catch (JsonException)
        {
            return $"the API server answers {(int)answer.StatusCode}";
        }
    }
}
