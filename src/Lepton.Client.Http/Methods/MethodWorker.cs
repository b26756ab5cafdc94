using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Client;

/// <summary>Makes the call that a task's spec describes, and leaves its result or its exception as an output.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = CallerIsWarned)]
[UnconditionalSuppressMessage("Trimming", "IL2057", Justification = CallerIsWarned)]
[UnconditionalSuppressMessage("Trimming", "IL2060", Justification = CallerIsWarned)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = CallerIsWarned)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = CallerIsWarned)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = CallerIsWarned)]
internal static class MethodWorker
{
    private const string CallerIsWarned = "Only a program that calls RunAsync gets here, and that call warns.";

    private const BindingFlags Methods = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Throws what the method throws, after that is written down.</summary>
    public static async Task Run(IServiceProvider services, LeptonContext task)
    {
        task.Enter();
        var outcome = new JsonObject { ["attempt"] = task.Attempt };
        Activity? span = null;
        try
        {
            CallerLocale.Enter(task);
            var call = CallOf(task);
            var (service, method) = (TypeOf(call["service"]), MethodOf(call));
            span = WorkerTrace.Start($"{service.Name}.{method.Name}", task);
            object?[] arguments =
                [.. method.GetParameters().Select(to => Argument(call["arguments"]![to.Position]!, to, task))];
            await using var scope = services.CreateAsyncScope();
            var registered = scope.ServiceProvider.GetService(service);
            var target = registered ?? ActivatorUtilities.CreateInstance(scope.ServiceProvider, service);
            try
            {
                MethodEnd.Require(method, target);
                var returned = method.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
                var result = await MethodEnd.Result(returned);
                if (call["result"] is { } type) Keep(result, TypeOf(type), outcome);
                else await MethodEnd.Drain(result, method);
            }
            finally
            {
                if (registered is null) await MapWorker.Dispose(target);
            }
        }
        catch (Exception thrown) when (!(thrown is OperationCanceledException && IsStopped(task)))
        {
            span?.SetStatus(ActivityStatusCode.Error, thrown.Message);
            outcome["exception"] = RemoteException.Write(thrown);
            await Write(outcome, task);
            throw;
        }
        finally
        {
            span?.Dispose();
        }

        await Write(outcome, task);
    }

    private static bool IsStopped(LeptonContext task) => task.CancellationToken.IsCancellationRequested;

    private static JsonNode CallOf(LeptonContext task)
    {
        var text = task.Variable(MethodCall.Variable)!;
        if (text[0] != '{') text = File.ReadAllText(Path.Combine(task.Variable("LEPTON_FILES_DIR") ?? "", text));
        return JsonNode.Parse(text, documentOptions: new() { MaxDepth = RunHandle.Depth })!;
    }

    private static Type TypeOf(JsonNode? name) => Type.GetType((string)name!, throwOnError: true)!;

    private static MethodInfo MethodOf(JsonNode call)
    {
        var (type, signature) = (TypeOf(call["type"]), (string?)call["method"]);
        var method = Array.Find(type.GetMethods(Methods), one => one.ToString() == signature)
            ?? throw new MissingMethodException($"{type} of the worker's program has no method {signature}.");
        return method.IsGenericMethodDefinition
            ? method.MakeGenericMethod([.. call["typeArguments"]!.AsArray().Select(TypeOf)])
            : method;
    }

    private static object? Argument(JsonNode given, ParameterInfo to, LeptonContext task)
    {
        if (to.ParameterType == typeof(LeptonContext)) return task;
        if (to.ParameterType == typeof(CancellationToken)) return task.CancellationToken;
        if (given["step"] is { } step)
        {
            var outputs = task.Variable($"{MethodCall.StepVariable}{step}")!;
            var first = Directory.GetDirectories(outputs).Select(folder => Path.Combine(folder, MethodCall.ResultFile))
                .Where(File.Exists).OrderBy(file => file.Length).ThenBy(file => file, StringComparer.Ordinal).First();
            return RunHandle.Parse(File.ReadAllBytes(first))["result"].Deserialize(ValueJson.Of(TypeOf(given["type"])));
        }

        var run = $"LEPTON_GRID_{MethodCall.RunParameter.ToUpperInvariant()}";
        var value = given["values"] is { } values ? values[task.Number(run)!.Value] : given["value"];
        return value.Deserialize(ValueJson.Of(to.ParameterType));
    }

    /// <summary>A result that would not arrive whole fails the task. What JSON can hold of it is kept.</summary>
    private static void Keep(object? result, Type type, JsonObject outcome)
    {
        var (json, refusal) = new WholeValue().TryWrite(result, ValueJson.Of(type), "The result");
        outcome[refusal is null ? "result" : "partialResult"] = JsonNode.Parse(json);
        if (refusal is not null) throw refusal;
    }

    private static Task Write(JsonObject outcome, LeptonContext task) => File.WriteAllBytesAsync(
        Path.Combine(task.OutputFolder, MethodCall.ResultFile), Encoding.UTF8.GetBytes(outcome.ToJsonString()));
}
