using System.Text.Json.Nodes;

namespace Lepton.Local.Demo;

/// <summary>A job of the demo. Its tasks report a loss and keep checkpoints, but compute nothing.</summary>
/// <param name="At">The second of each round at which it is submitted.</param>
/// <param name="Team">Names its queue too.</param>
/// <param name="Gpus">What each task requests.</param>
internal sealed record DemoJob(int At, string Team, string Name, int Tasks, string Gpus, int Seconds)
{
    private const int SecondsOfStep = 4;

    public bool IsGang { get; init; }

    public int Priority { get; init; } = 50;

    /// <summary>The regions in which it may run, in the order of preference; empty for all.</summary>
    public string[] Regions { get; init; } = [];

    public string Spec()
    {
        var spec = new JsonObject
        {
            ["apiVersion"] = "lepton.dev/v1",
            ["kind"] = IsGang ? "Gang" : "TaskArray",
            ["name"] = Name,
            ["queue"] = Team,
            ["priority"] = Priority,
            ["labels"] = new JsonObject { ["demo"] = "true" },
            [IsGang ? "gang" : "array"] = new JsonObject { [IsGang ? "size" : "count"] = Tasks },
            ["resources"] = new JsonObject { ["cpus"] = 1, ["memory"] = "64MiB", ["gpus"] = Gpus },
            ["checkpoint"] = new JsonObject { ["every"] = "20s" },
            ["estimate"] = new JsonObject { ["runtime"] = $"{Seconds}s" },
            ["run"] = new JsonObject { ["script"] = Script(Seconds / SecondsOfStep) },
        };
        if (Regions.Length == 0) return spec.ToJsonString();
        var regions = new JsonArray([.. Regions.Select(region => JsonValue.Create(region))]);
        spec["placement"] = new JsonObject { ["regions"] = regions, ["ordered"] = Regions.Length > 1 };
        return spec.ToJsonString();
    }

    private static string Script(int steps) => $"""
        saved=$LEPTON_CHECKPOINT_DIR/step step=0
        [ ! -s "$saved" ] || read -r step <"$saved"
        echo "demo task: starts at step $step on emulated $LEPTON_DEVICE_MODELS in $LEPTON_REGION"
        echo "total_steps {steps}" >>"$LEPTON_METRICS_FILE"
        trap 'echo "$step" >"$saved"; exit 0' TERM
        while [ "$step" -lt {steps} ]; do
          sleep {SecondsOfStep} & wait $!
          step=$((step + 1))
          echo "loss $((9000 / (step + 3) + LEPTON_INDEX * 7))e-3 $step" >>"$LEPTON_METRICS_FILE"
          [ $((step % 5)) != 1 ] || echo "$step" >"$saved"
        done
        """;
}
