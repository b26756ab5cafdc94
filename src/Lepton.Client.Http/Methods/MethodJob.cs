using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Lepton.Client;

/// <summary>Turns a call, and the steps whose results it takes, into one spec, and submits it.</summary>
[RequiresUnreferencedCode(ValueJson.UsesReflection), RequiresDynamicCode(ValueJson.UsesReflection)]
internal sealed class MethodJob(ILepton lepton, MethodCall last, MethodOptions options)
{
    /// <summary>A longer call travels as a file among those of the program, which is then uploaded anew.</summary>
    private const int LongestVariable = 16_000;

    private readonly List<(string Name, MethodCall Call, MethodOptions Options)> _steps = [];

    /// <summary>The parameters of each run, if the last call is a sweep.</summary>
    public IReadOnlyList<Dictionary<string, string>>? Sweep { get; init; }

    /// <summary>The name of the step of each call, once the job is submitted.</summary>
    public Dictionary<MethodCall, string> Names { get; } = [];

    public async Task<JobHandle> Submit(CancellationToken cancel)
    {
        if (options.Spec is not (null or { Tasks: null, Array: null, Gang: null, Replicas: null, Schedule: null }))
        {
            throw new ArgumentException("The Spec of a method takes no Tasks, Array, Gang, Replicas or Schedule.");
        }

        if (options.EarlyStopping is not null && Sweep is null)
        {
            throw new ArgumentException("EarlyStopping compares the runs of a sweep. Use SweepAsync.");
        }

        Add(last, options);
        var spec = options.Spec ?? new(Names[last]);
        var placements = _steps.Select(step => step.Options.Placement).Prepend(spec.Placement);
        var uploads =
            await JobUploads.For(lepton, spec, placements.FirstOrDefault(p => p?.Residency is not null), cancel);
        var (tasks, sent) = (new JsonArray(), new Dictionary<(bool, string?), string>());
        foreach (var (name, call, own) in _steps)
        {
            var run = CallerLocale.AddTo(own.Run ?? new(), spec.Run);
            var isOwnProgram = OwnProgram.IsMeant(run) && OwnProgram.IsMeant(spec.Run);
            var file = call.Json.Length > LongestVariable ? $"lepton-call-{name}.json" : null;
            var files = own.Files ?? spec.Files;
            if (files is not null && file is not null)
            {
                throw new NotSupportedException(
                    $"With Files, the arguments of '{name}' may have {LongestVariable:N0} characters of JSON.");
            }

            var folder = isOwnProgram && uploads.NeedsProgram ? AppContext.BaseDirectory : null;
            if (isOwnProgram) run = OwnProgram.Start(run, null, uploads.NeedsProgram, spec.Run);
            if (files is null && (folder ?? file) is not null && !sent.TryGetValue((isOwnProgram, file), out files))
            {
                (string, byte[])? more = file is null ? null : (file, Encoding.UTF8.GetBytes(call.Json));
                files = sent[(isOwnProgram, file)] =
                    await uploads.Upload(archive => OwnProgram.Pack(folder, archive, more, cancel));
            }

            tasks.Add(TaskOf(name, call, own with { Run = WithCall(run, call, file), Files = files }));
        }

        var job = JsonNode.Parse((spec with { Tasks = [] }).ToJson())!;
        job["tasks"] = tasks;
        return await lepton.StartAsync(job.ToJsonString(), new(options.IdempotencyKey), cancel);
    }

    private void Add(MethodCall call, MethodOptions own)
    {
        if (Names.ContainsKey(call)) return;
        foreach (var step in call.Needs) Add(step.Call, step.Options);
        var name = own.Name ?? call.Name;
        for (var n = 2; own.Name is null && Names.ContainsValue(name); n++) name = $"{call.Name}{n}";
        _steps.Add((Names[call] = name, call, own));
    }

    private SpecRun WithCall(SpecRun run, MethodCall call, string? file)
    {
        // A dollar sign could begin a placeholder. In JSON it stands only in strings, where it can be escaped.
        var variables = new Dictionary<string, string>(run.Env ?? [])
        {
            [MethodCall.Variable] = file ?? call.Json.Replace("$", @"\u0024", StringComparison.Ordinal),
        };
        for (var i = 0; i < call.Needs.Count; i++)
        {
            variables[$"{MethodCall.StepVariable}{i}"] = $"${{outputs.{Names[call.Needs[i].Call]}}}";
        }

        return run with { Env = variables };
    }

    private JsonObject TaskOf(string name, MethodCall call, MethodOptions own)
    {
        var isSweep = call == last && Sweep is not null;

        // A later step gets only outputs that are declared.
        var declared = own.Outputs ?? options.Spec?.Outputs ?? (call == last ? null : ["*"]);
        var step = new SpecTask(name)
        {
            DependsOn = call.Needs.Count == 0 ? null : [.. call.Needs.Select(one => Names[one.Call]).Distinct()],
            Parameters = isSweep ? Sweep : null,
            MinSucceeded = isSweep ? 1 : null,
            EarlyStopping = own.EarlyStopping,
            Outputs = declared is null ? null : [.. declared.Append(MethodCall.ResultFile).Distinct()],
        };
        var task = JsonSerializer.SerializeToNode(step, SpecJson.Default.SpecTask)!.AsObject();
        foreach (var (field, value) in JsonSerializer.SerializeToNode(own, SpecJson.Default.SpecWork)!.AsObject())
        {
            task.TryAdd(field, value?.DeepClone());
        }

        return task;
    }
}
