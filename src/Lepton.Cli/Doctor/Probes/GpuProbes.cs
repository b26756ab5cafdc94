namespace Lepton.Cli.Doctor.Probes;

/// <summary>Judges which of NVIDIA's device files a task can open.</summary>
internal static class GpuProbes
{
    /// <summary>The kernel checks the permission first, so "No such device" means that it was given.</summary>
    public const string Script = """
        files=0 allowed=0 opened=0
        for file in /dev/nvidia[0-9]*; do
            [ -c "$file" ] || continue
            files=$((files + 1))
            error=$(LC_ALL=C /bin/sh -c 'true <>"$0"' "$file" 2>&1) && opened=$((opened + 1))
            case $error in *"not permitted"* | *"denied"*) ;; *) allowed=$((allowed + 1)) ;; esac
        done
        printf 'files=%s\nallowed=%s\nopened=%s\n' $files $allowed $opened
        if [ -n "$CUDA_VISIBLE_DEVICES" ] && command -v nvidia-smi >/dev/null; then
            listed=$(nvidia-smi -L 2>&1)
            case $listed in *"$LEPTON_DEVICES"*) ;; *) echo "unlisted=$listed" ;; esac
        fi
        case $CUDA_VISIBLE_DEVICES in [0-9]*)
            by=CUDA
            found=$(python3 -c 'import ctypes, uuid
        cuda, raw = ctypes.CDLL("libcuda.so.1"), ctypes.create_string_buffer(16)
        error = cuda.cuInit(0) or cuda.cuDeviceGetUuid(raw, 0)
        print("no GPU (error %d)" % error if error else "GPU-%s" % uuid.UUID(bytes=raw.raw))' 2>/dev/null) || {
                by=nvidia-smi
                found=$(nvidia-smi -i "$CUDA_VISIBLE_DEVICES" --query-gpu=uuid --format=csv,noheader 2>/dev/null)
            }
            printf 'index=%s\ngranted=%s\nfound=%s\nby=%s\n' "$CUDA_VISIBLE_DEVICES" "$LEPTON_DEVICES" "$found" $by
        esac
        """;

    private const string OfDriver = "Run `nvidia-smi` on the node, and check that every user may open /dev/nvidia*. "
        + "Containers also need the NVIDIA Container Toolkit.";

    private const string OfFilter = "Run the agent as root on cgroups v2, so that it can filter devices. For "
        + "containers, check that the runtime adds no GPUs by itself.";

    /// <param name="hasDriver">The node reports a driver. Without one, its GPUs are only declared.</param>
    public static Finding Opens(string check, ProbeResult granted, bool hasDriver)
    {
        if (granted.Unfinished(check, OfDriver) is { } unfinished) return unfinished;
        if (granted["unlisted"] is { } said)
        {
            return Finding.Fail(check, $"nvidia-smi does not list the granted GPU: {said}", OfDriver);
        }

        if (granted.Number("opened") > 0) return Finding.Ok(check, "the granted GPU opens");
        var isDenied = granted.Number("files") > 0 && granted.Number("allowed") == 0;
        return hasDriver || isDenied
            ? Finding.Fail(check, "a task cannot open the GPU that it was granted", OfDriver)
            : Finding.Skip(check, "the node's GPUs are declared, and no NVIDIA driver answers for them");
    }

    /// <summary>Null if the task was given no index.</summary>
    public static Finding? Index(string check, ProbeResult probe) => (probe["index"], probe["found"]) switch
    {
        (null, _) => null,
        (_, null or "") =>
            Finding.Skip(check, "the task has neither python3 with CUDA nor nvidia-smi to test its index"),
        var (index, found) when found == probe["granted"] =>
            Finding.Ok(check, $"index {index} is the granted GPU, according to {probe["by"]}"),
        var (index, found) => Finding.Fail(
            check, $"index {index} opens {found}, not {probe["granted"]}", "Start the agent with --cuda-ids uuid."),
    };

    public static Finding NoOther(string check, ProbeResult granted, ProbeResult without)
    {
        if (without.Unfinished(check, OfFilter) is { } unfinished) return unfinished;
        return (without.Number("allowed"), granted.Number("allowed")) switch
        {
            ( > 0 and var some, _) => Finding.Fail(check, $"a task without GPUs may open {some} of them", OfFilter),
            (_, > 1 and var more) => Finding.Fail(check, $"a task with one GPU may open {more}", OfFilter),
            (0, 1) => Finding.Ok(check, "a task may open its own GPU and no other"),
            _ => Finding.Skip(check, "no task has reached a GPU's device file"),
        };
    }
}
