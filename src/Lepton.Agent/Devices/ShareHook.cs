using System.Globalization;
using System.Text.RegularExpressions;
using Lepton.Agent.Attempts;
using Lepton.Agent.Devices.Grants;
using Lepton.Model;

namespace Lepton.Agent.Devices;

/// <summary>Keeps JAX, TensorFlow and vLLM within a share. By default, each takes most of the whole card.</summary>
internal sealed partial class ShareHook(Assignment assignment, AttemptFolder folder, IAttemptDevices devices)
    : IAttemptHook
{
    /// <summary>For what a program holds beside its framework's pool. A context alone takes half of it.</summary>
    private const long Overhead = 1L << 30;

    /// <summary>The part of the card that a framework may fill; null: the grant is no share of a GPU.</summary>
    public static decimal? LimitOf(GrantedDevice granted)
    {
        if (granted is not { IsCuda: true, Grant: { IsWhole: false, MemoryBytes: > 0 and var share } }) return null;
        var pool = Math.Clamp(share - Overhead, share / 2, share * 9 / 10);
        var limit = (decimal)pool / Math.Max(share, granted.Device.MemoryBytes);
        return Math.Round(limit, 4, MidpointRounding.ToZero);
    }

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        if (devices.ShareLimit(assignment)?.ToString("0.####", CultureInfo.InvariantCulture) is not { } limit)
        {
            return Task.CompletedTask;
        }

        var task = assignment.Run.Template;
        var words = Comment().Replace(SpecWords.Of(task), "");
        draft.Variables.TryAdd("TF_FORCE_GPU_ALLOW_GROWTH", "true");
        draft.Variables.TryAdd("XLA_PYTHON_CLIENT_PREALLOCATE", "false");

        // JAX has two names for its limit, and refuses to start if both are set.
        const string OtherName = "XLA_CLIENT_MEM_FRACTION";
        if (!draft.Variables.ContainsKey(OtherName) && !words.Contains(OtherName, StringComparison.Ordinal))
        {
            draft.Variables.TryAdd("XLA_PYTHON_CLIENT_MEM_FRACTION", limit);
        }

        if (!VllmLimit().IsMatch(words)) LimitVllm(task, draft, $"--gpu-memory-utilization={limit}");
        return Task.CompletedTask;
    }

    /// <summary>vLLM reads no variable for this.</summary>
    private void LimitVllm(TaskTemplate task, WorkloadDraft draft, string argument)
    {
        // A match within one word is a text for a shell, to which no argument can be added.
        var command = task.Command.OrEmpty();
        var isInText = command.Append(task.Script ?? "").Any(text => Vllm().IsMatch(Comment().Replace(text, "")));
        if (isInText)
        {
            throw new PreparationException(
                $"vLLM would take most of the GPU, and this task has only a share. Add {argument} to its command.");
        }

        var isImage = task.UsesEntryPoint && task.Image?.Contains("vllm/vllm-openai", StringComparison.Ordinal) == true;
        if (!isImage && !Vllm().IsMatch(string.Join(' ', command))) return;
        draft.Command.Add(argument);
        folder.AddToLog([$"vLLM gets {argument}, to stay within its share of the GPU"]);
    }

    [GeneratedRegex(@"\bvllm +serve\b|-m +vllm\.entrypoints\.(?:openai\.)?api_server\b")]
    private static partial Regex Vllm();

    /// <summary>The limit may also be in a file of options.</summary>
    [GeneratedRegex(@"--(?:gpu[-_]memory[-_]util|kv[-_]cache[-_]memory|config(?![\w-]))")]
    private static partial Regex VllmLimit();

    [GeneratedRegex(@"^[ \t]*#.*", RegexOptions.Multiline)]
    private static partial Regex Comment();
}
