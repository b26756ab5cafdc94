namespace Lepton.Specs;

/// <summary>Converts a Job of Kubernetes or a TrainJob, PyTorchJob or TFJob of Kubeflow.</summary>
internal sealed class ManifestConverter(Source manifest, Draft draft, Ledger ledger)
{
    private const string QueueLabel = "kueue.x-k8s.io/queue-name";

    /// <summary>What Kubernetes takes for a Job without a backoffLimit.</summary>
    private const int UsualBackoffLimit = 6;

    private static readonly string[] s_ofTraining =
    [
        "MASTER_ADDR", "MASTER_PORT", "WORLD_SIZE", "RANK", "PET_NNODES", "PET_NODE_RANK", "PET_MASTER_ADDR",
        "PET_MASTER_PORT", "PET_NPROC_PER_NODE",
    ];

    private readonly CommonFields common = new(draft, ledger);
    private readonly Source? spec = manifest["spec"];

    /// <summary>Other projects have a kind Job too, with other fields.</summary>
    public static bool Reads(Source document) => (document["apiVersion"]?.Text, document["kind"]?.Text)
        is ("batch/v1", "Job") or ("kubeflow.org/v1", "PyTorchJob" or "TFJob")
        or ("trainer.kubeflow.org/v1alpha1", "TrainJob");

    public void Convert(string name)
    {
        ledger.Carried(manifest["apiVersion"], manifest["kind"]);
        var metadata = manifest["metadata"];
        var kind = manifest["kind"]!.Is("Job") ? ConvertJob()
            : manifest["kind"]!.Is("TFJob") ? ConvertTensorFlowJob()
            : manifest["kind"]!.Is("TrainJob") ? ConvertTrainJob()
            : ConvertPyTorchJob();
        common.Header(kind, metadata?["name"] ?? metadata?["generateName"], name);
        draft.CopyMap("labels", metadata?["labels"]);
        common.Queue(metadata?["labels"]?[QueueLabel]);
        ledger.Advise(metadata, field => field == "namespace" ? "Work belongs to a team and a `queue`." : null);
        ledger.Routine(manifest, "metadata", "status");
    }

    private string ConvertJob()
    {
        var (completions, parallelism) = (spec?["completions"], spec?["parallelism"]);
        var isIndexed = spec?["completionMode"]?.Is("Indexed") == true;
        var count = completions?.Count ?? parallelism?.Count ?? 1;
        var isArray = isIndexed || count != 1;
        ledger.Implied(spec?["completionMode"], "Indexed", "NonIndexed");
        if (isArray)
        {
            var counted = completions?.Count is null ? parallelism : completions;
            draft.Set("array.count", count, counted?.Count is null ? null : counted);
            if (counted != completions) ledger.Changed(parallelism, "The job has so many tasks, and all must succeed.");
            else if (parallelism is null) draft.Set("array.parallelism", 1);
            else draft.Copy("array.parallelism", parallelism);
        }
        else
        {
            ledger.Implied(completions, "1");
            ledger.Implied(parallelism, "1");
        }

        var (perIndex, whole) = (spec?["backoffLimitPerIndex"], spec?["backoffLimit"]);
        var limit = new[] { perIndex, whole }.FirstOrDefault(source => source?.Count is not null);
        common.RetryFailures(limit?.Count ?? UsualBackoffLimit, limit);
        if (isArray && limit == whole) ledger.Changed(limit, "The retries count for each task, not for the job.");
        ConvertPolicy(spec);
        var template = spec?["template"];
        ledger.Implied(template?["spec"]?["restartPolicy"], "Never", "OnFailure");
        new PodConverter(template, draft, ledger).Convert(manifest.Line, isIndexed, []);
        return isArray ? "TaskArray" : "Task";
    }

    /// <summary>A TrainJob overrides a runtime, which is another object of the cluster.</summary>
    private string ConvertTrainJob()
    {
        if (spec?["trainer"] is not { } trainer || trainer["image"] is null)
        {
            throw new NotConvertibleException(
                manifest.Line, "The TrainJob takes its image from its runtime, which is not in this file.",
                "Copy image and command from that runtime to spec.trainer.");
        }

        var container = new PodConverter(null, draft, ledger);
        container.ConvertContainer(trainer, trainer["resourcesPerNode"], isIndexed: false, s_ofTraining);
        if (trainer["numNodes"] is { Count: { } size } nodes) draft.Set("gang", size, nodes);
        else draft.Set("gang", 1);
        ledger.Implied(trainer["numProcPerNode"], "auto", "gpu");
        if (trainer["numProcPerNode"] is { Count: not null } each)
        {
            draft.SetIn("run.env", "PET_NPROC_PER_NODE", each.Text!, each);
        }

        ledger.Carried(spec["runtimeRef"]?.Leaves ?? []);
        ledger.Changed(
            spec["runtimeRef"], "The runtime is not read. The members get the variables of torchrun.",
            changesOutcome: true);
        ConvertPolicy(spec);
        ledger.Advise(spec, field => field == "initializer" ? "Use `inputs`, which takes hf:// and buckets." : null);
        return "Gang";
    }

    private string ConvertPyTorchJob()
    {
        var replicas = spec?["pytorchReplicaSpecs"];
        Source[] roles = [.. new[] { replicas?["Master"], replicas?["Worker"] }.OfType<Source>()];
        var first = roles.FirstOrDefault();
        var isElastic = spec?["elasticPolicy"] is not null;
        if (roles is [_, var other] && !isElastic && !ValuesOf(first!).SequenceEqual(ValuesOf(other)))
        {
            ConvertRoles(roles, s_ofTraining);
        }
        else
        {
            new PodConverter(first?["template"], draft, ledger).Convert(manifest.Line, isIndexed: false, s_ofTraining);
            if (roles is [_, var worker] && worker["template"] is { } copy) ledger.Repeats(copy, first!["template"]!);
            ConvertSize(roles);
        }

        ConvertRunPolicy(roles, retriesByDefault: true);
        var processes = spec?["nprocPerNode"] ?? spec?["elasticPolicy"]?["nProcPerNode"];
        if (processes?.Text is { } each) draft.SetIn("run.env", "PET_NPROC_PER_NODE", Draft.Literal(each), processes);
        if (spec?["nprocPerNode"] is { Count: > 1 } several)
        {
            ledger.Changed(
                several, "WORLD_SIZE counts the members. Only torchrun multiplies it by this number.",
                changesOutcome: true);
        }

        return "Gang";
    }

    private static IEnumerable<(string, string?)> ValuesOf(Source role) =>
        role["template"]?.Leaves.Select(leaf => (leaf.Name, leaf.Text)) ?? [];

    /// <summary>A TFJob ends with its chief, or else with its first worker or all workers.</summary>
    private string ConvertTensorFlowJob()
    {
        Source[] roles =
        [
            .. from name in (string[])["chief", "master", "worker", "ps", "evaluator"]
               from role in spec?["tfReplicaSpecs"]?.Fields ?? []
               where role.Name.Equals(name, StringComparison.OrdinalIgnoreCase) && role["replicas"]?.Count != 0
               select role,
        ];
        if (roles.Length == 0) throw new NotConvertibleException(manifest.Line, "The TFJob has no tfReplicaSpecs.");
        ConvertRoles(roles, ["TF_CONFIG"]);
        var (policy, first) = (spec!["successPolicy"], roles[0].Name.ToLowerInvariant());
        ledger.Implied(policy, "", "AllWorkers");
        draft.Set("gang.endsWith", first == "worker" && policy?.Is("AllWorkers") != true ? "first" : first);
        ConvertRunPolicy(roles, retriesByDefault: false);
        return "Gang";
    }

    private void ConvertRoles(Source[] roles, string[] provided)
    {
        draft.Set("gang.sharedWorld", Rules.Flag.Write(true));
        foreach (var role in roles.Where(role => role["replicas"]?.Count != 0))
        {
            var name = draft.Role = role.Name.ToLowerInvariant();
            draft.Set($"gang.roles.{name}.name", name);
            if (role["replicas"] is { Count: { } count } given) draft.Set($"gang.roles.{name}.count", count, given);
            new PodConverter(role["template"], draft, ledger).Convert(role.Line, isIndexed: false, provided);
        }

        draft.Role = null;
    }

    private void ConvertRunPolicy(Source[] roles, bool retriesByDefault)
    {
        var policy = spec?["runPolicy"];
        var limit = new[] { policy?["backoffLimit"], spec?["elasticPolicy"]?["maxRestarts"] }
            .FirstOrDefault(source => source?.Count is not null);
        var restart = roles.FirstOrDefault()?["restartPolicy"];
        foreach (var other in roles.Skip(1).Select(role => role["restartPolicy"]))
        {
            if (other is not null && restart is not null) ledger.Repeats(other, restart);
        }

        ledger.Implied(restart, "Never", "OnFailure");
        if (limit is not null || (!restart?.Is("Never") ?? retriesByDefault)) common.RetryFailures(limit?.Count, limit);
        if (limit is null && restart?.Is("OnFailure") == true) ledger.Changed(restart, "A task gets 3 retries.");
        ConvertPolicy(policy);
        common.Queue(policy?["schedulingPolicy"]?["queue"]);
    }

    private void ConvertSize(Source[] roles)
    {
        var elastic = spec?["elasticPolicy"];
        Source[] counts = [.. roles.Select(role => role["replicas"]).OfType<Source>().Where(c => c.Count is not null)];
        if (elastic?["minReplicas"] is { Count: { } least } min && elastic["maxReplicas"] is { Count: { } most } max)
        {
            draft.Set("gang.size", most, max);
            draft.Set("gang.minAvailable", least, min);
            foreach (var count in counts) ledger.Changed(count, $"The gang has {least} to {most} members, as fit.");
            if (least < most)
            {
                draft.Set("checkpoint.every", "10m");
                ledger.Changed(min, "A gang restarts when its size changes. Save checkpoints in $CHECKPOINT_DIR.");
            }
        }
        else
        {
            draft.Set("gang", roles.Sum(role => (long)(role["replicas"]?.Count ?? 1)), counts);
        }

        ledger.Advise(elastic, field => field switch
        {
            "metrics" => "The size follows free capacity, not metrics.",
            ['r', 'd', 'z', 'v', ..] => "torchrun gets its rendezvous from the gang.",
            _ => null,
        });
    }

    /// <summary>A Job has these fields in its spec, and the kinds of Kubeflow in their runPolicy.</summary>
    private void ConvertPolicy(Source? policy)
    {
        if (policy?["activeDeadlineSeconds"] is { Count: { } seconds } deadline)
        {
            draft.Set("timeLimit", DurationText.Format(TimeSpan.FromSeconds(seconds)), deadline);
            ledger.Changed(deadline, "The limit holds for each attempt of a task, not for the whole job.");
        }

        ledger.Implied(policy?["suspend"], "false");
        ledger.Routine(policy, "ttlSecondsAfterFinished", "cleanPodPolicy");
        ledger.Advise(policy, field => field switch
        {
            "ttlSecondsAfterFinished" => "The region's retention says how long ended jobs are kept.",
            "podFailurePolicy" => "`retry.on` chooses by the cause of a failure, not by exit codes.",
            "suspend" => "The job starts when it is submitted, or at `startAfter`.",
            _ => null,
        });
    }
}
