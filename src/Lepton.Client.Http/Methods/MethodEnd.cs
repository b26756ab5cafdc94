using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Lepton.Client;

/// <summary>Waits until a method has done all its work, and refuses one whose end cannot be seen.</summary>
[RequiresUnreferencedCode(ValueJson.UsesReflection), RequiresDynamicCode(ValueJson.UsesReflection)]
internal static class MethodEnd
{
    /// <summary>A collection may hold itself.</summary>
    private const int Deepest = 16;

    /// <summary>The type that awaiting the method gives.</summary>
    public static Type ResultOf(MethodInfo method) => method.ReturnType.Name is "Task`1" or "ValueTask`1"
        ? method.ReturnType.GenericTypeArguments[0]
        : method.ReturnType;

    /// <exception cref="NotSupportedException">Its work may go on, or only begin, after it has returned.</exception>
    public static void Require(MethodInfo method)
    {
        if (method.ReturnType == typeof(void) && method.IsDefined(typeof(AsyncStateMachineAttribute)))
        {
            throw new NotSupportedException(
                $"{method.Name} is async void, so nothing can wait for its end. Let it return a Task.");
        }

        Require(ResultOf(method), method);
    }

    /// <summary>The same for the code behind a virtual method or an interface, which only the worker knows.</summary>
    public static void Require(MethodInfo method, object target)
    {
        if (method.ReturnType != typeof(void) || !method.IsVirtual) return;
        if (method.DeclaringType!.IsInterface)
        {
            var map = target.GetType().GetInterfaceMap(method.DeclaringType);
            Require(map.TargetMethods[Array.FindIndex(map.InterfaceMethods, method.HasSameMetadataDefinitionAs)]);
            return;
        }

        var first = method.GetBaseDefinition();
        var all = target.GetType().GetMethods(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
        Require(Array.Find(all, one => one.GetBaseDefinition().HasSameMetadataDefinitionAs(first)) ?? method);
    }

    /// <summary>Awaits what a method has returned, and gives the result.</summary>
    public static async Task<object?> Result(object? returned)
    {
        if (returned?.GetType() is { Name: "ValueTask" or "ValueTask`1" } type)
        {
            returned = type.GetMethod("AsTask")!.Invoke(returned, null);
        }

        if (returned is not Task running) return returned;
        await running;
        return running.GetType().GetProperty("Result")?.GetValue(running);
    }

    /// <summary>Runs the tasks and sequences in a result that nobody reads to their ends.</summary>
    public static async Task Drain(object? result, MethodInfo method, int depth = 0)
    {
        if (result is null or string || depth > Deepest) return;
        if (IsTask(result.GetType()))
        {
            await Drain(await Result(result), method, depth + 1);
        }
        else if (result is not IEnumerable sequence)
        {
            Require(result.GetType(), method);
        }
        else if (result.GetType().GetElementType() is not { IsPrimitive: true })
        {
            foreach (var element in sequence) await Drain(element, method, depth + 1);
        }
    }

    public static bool IsTask(Type type) =>
        type.IsAssignableTo(typeof(Task)) || type.Name is "ValueTask" or "ValueTask`1";

    private static void Require(Type type, MethodInfo method)
    {
        if (IsTask(type) || type.IsAssignableTo(typeof(IEnumerable))) return;
        var isDeferred = type.GetMethod("GetAwaiter", Type.EmptyTypes) is not null
            || type.GetInterfaces().Append(type).Any(one => one.Name
                is "IAsyncEnumerable`1" or "IAsyncEnumerator`1" or "IEnumerator" or "IObservable`1"
                or "ConfiguredCancelableAsyncEnumerable`1" or "ChannelReader`1");
        if (!isDeferred) return;
        throw new NotSupportedException(
            $"{method.Name} gives a {type.Name.Split('`')[0]}, whose work is not done when the method returns. "
            + "Finish that work in the method, and return a value or a Task.");
    }
}
