using System.Globalization;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Converts the template of a pod: its main container, its resources and its nodes.</summary>
internal sealed partial class PodConverter(Source? template, Draft draft, Ledger ledger)
{
    private const string OwnFolder =
        "The command starts in an empty folder, not in the WORKDIR of the image. Name that in `run.workdir`.";

    private readonly CommonFields common = new(draft, ledger);
    private readonly Source? pod = template?["spec"];

    /// <param name="line">The line of the manifest, for an error.</param>
    /// <param name="isIndexed">Whether the pod has JOB_COMPLETION_INDEX.</param>
    /// <param name="provided">Variables that both the operator and Lepton set.</param>
    public void Convert(int line, bool isIndexed, string[] provided)
    {
        var containers = pod?["containers"]?.Items ?? [];
        var main = containers.FirstOrDefault(container => container["name"]?.Is("pytorch", "tensorflow") == true)
            ?? containers.ElementAtOrDefault(0)
            ?? throw new NotConvertibleException(template?.Line ?? line, "The manifest has no container.");
        if (containers.Concat(pod?["initContainers"]?.Items ?? []).FirstOrDefault(c => c != main) is { } other)
        {
            throw new NotConvertibleException(
                other.Line, "The pod has several containers, and a task would run only one of them.",
                "Remove the others, and move their work to `setup`, the command, or a step of a `kind: Job`.");
        }

        if (main["name"] is { Text: not null } name)
        {
            ledger.Carried(name);
            ledger.Changed(name, "The container is the task, and has the name of the job.");
        }

        ConvertContainer(main, main["resources"], isIndexed, provided);
        draft.CopyMap("labels", template?["metadata"]?["labels"]);
        draft.CopyMap("placement.nodeSelector", pod?["nodeSelector"]);
        draft.Copy("preemption.graceSeconds", pod?["terminationGracePeriodSeconds"]);
        ConvertTolerations();
        ConvertNodeAffinity();
        ledger.Implied(main["imagePullPolicy"], "IfNotPresent");
        ledger.Implied(pod?["hostNetwork"], "true");
        ledger.Advise(main, AdviceOn);
        ledger.Advise(pod, AdviceOn);
        ledger.Routine(main, "imagePullPolicy", "ports");
        ledger.Routine(pod, "priorityClassName", "schedulerName", "topologySpreadConstraints");
        ledger.Routine(template, "metadata");
    }

    /// <summary>Converts an image, its program and its resources. The trainer of a TrainJob has only these.</summary>
    public void ConvertContainer(Source main, Source? resources, bool isIndexed, string[] provided)
    {
        draft.Copy("run.image", main["image"]);
        new ContainerProgram(main, draft, ledger).Convert(isIndexed, provided);
        if (main["workingDir"] is { Text: { } folder } given) draft.Set("run.workdir", Draft.Literal(folder), given);
        else ledger.Note(0, isDropped: false, "working folder", OwnFolder, changesOutcome: true);
        ConvertResources(resources);
    }

    private static string? AdviceOn(string field) => field switch
    {
        "volumes" or "volumeMounts" =>
            "Use `files`, `inputs`, `outputs` or `volumes`. /dev/shm is as large as the task's memory.",
        "envFrom" => "Name each variable in `run.env` or `run.secrets`.",
        "imagePullPolicy" or "imagePullSecrets" => "The node pulls an image that it lacks, with its own login.",
        "priorityClassName" => "Use `priority`, from 0 to 100.",
        "securityContext" or "serviceAccountName" => "The container runs as the user of its team.",
        "ports" or "subdomain" => "The container has the network of its node. Members of a gang get all addresses.",
        "affinity" => "Use `placement.constraints`, `placement.affinity` or `placement.antiAffinity`.",
        "topologySpreadConstraints" => "Use `placement.spread`.",
        _ => null,
    };

    /// <summary>In Kubernetes, G is a power of 1,000 and Gi one of 1,024.</summary>
    private static decimal? Bytes(string? quantity)
    {
        if (Quantity().Match(quantity ?? "") is not { Success: true, Groups: var parts }) return null;
        var number = decimal.Parse(parts[1].Value, NumberStyles.Float, CultureInfo.InvariantCulture);
        var power = parts[2].Success ? "KMGT".IndexOf(char.ToUpperInvariant(parts[2].Value[0])) + 1 : 0;
        return number * (decimal)Math.Pow(parts[2].Length == 2 ? 1024 : 1000, power);
    }

    private void ConvertResources(Source? resources)
    {
        var (limits, requests) = (resources?["limits"], resources?["requests"]);
        var names = new[] { limits, requests }.SelectMany(map => map?.Fields ?? []).Select(field => field.Name);
        foreach (var name in names.Distinct(StringComparer.Ordinal))
        {
            var (asked, request) = ((limits?[name] ?? requests?[name])!, requests?[name]);
            if (name == "cpu") draft.Copy("resources.cpus", asked);
            else if (name == "nvidia.com/gpu" && asked.Count is { } gpus) draft.Set("resources.gpus", gpus, asked);
            else if (name == "memory" && Bytes(asked.Text) is { } bytes) common.Memory(bytes, asked);
            else continue;
            if (request == asked || request?.Text is null) continue;
            if (request.Text == asked.Text) ledger.Repeats(request, asked);
            else ledger.Changed(request, "A task has one amount, which is the limit.");
        }
    }

    private void ConvertTolerations()
    {
        foreach (var toleration in pod?["tolerations"]?.Items ?? [])
        {
            var fields = toleration.Fields
                .Where(field => field is { Name: "key" or "operator" or "value" or "effect", Text: not null })
                .ToArray();
            if (fields.Length == 0) continue;
            var value = Draft.Map(fields.Select(field => (field.Name, SpecNode.OfText(field.Text!))));
            draft.Append("placement.tolerations", value, fields);
        }
    }

    /// <summary>Several terms are alternatives, which constraints cannot express.</summary>
    private void ConvertNodeAffinity()
    {
        var required = pod?["affinity"]?["nodeAffinity"]?["requiredDuringSchedulingIgnoredDuringExecution"];
        if (required?["nodeSelectorTerms"]?.Items is not [var term]) return;
        foreach (var condition in term["matchExpressions"]?.Items ?? [])
        {
            var values = condition["values"]?.Items ?? [];
            var comparison = condition["operator"]?.Text switch
            {
                "In" => "in",
                "NotIn" => "notIn",
                "Gt" => ">",
                "Lt" => "<",
                _ => null,
            };
            if (comparison is null || condition["key"]?.Text is not { } key) continue;
            if (values.Any(value => value.Text is null)) continue;
            var constraint = Draft.Map(
                ("attribute", SpecNode.OfText(key)), ("operator", SpecNode.OfText(comparison)),
                ("value", SpecNode.OfText(string.Join(", ", values.Select(value => value.Text)))));
            draft.Append("placement.constraints", constraint, [condition["key"], condition["operator"], .. values]);
        }
    }

    [GeneratedRegex(@"\A([0-9]{1,15}(?:\.[0-9]{1,6})?|[0-9]{1,5}e[0-9])([KMGT]i|[kMGT])?\z")]
    private static partial Regex Quantity();
}
