using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace Lepton.Client;

/// <summary>The call in a lambda such as <c>t => t.Fit(settings)</c>, with its arguments evaluated now.</summary>
[RequiresUnreferencedCode(ValueJson.UsesReflection), RequiresDynamicCode(ValueJson.UsesReflection)]
internal sealed partial class MethodCall
{
    /// <summary>Holds the call as JSON, or the name of the file that does. A spec may set no LEPTON_ name.</summary>
    public const string Variable = "METHOD_CALL";

    /// <summary>With a number, it holds the outputs of the earlier step that gives an argument.</summary>
    public const string StepVariable = "METHOD_STEP_";

    /// <summary>The parameter that numbers the runs of a sweep.</summary>
    public const string RunParameter = "run";

    /// <summary>The output that holds the result or the exception.</summary>
    public const string ResultFile = "result.json";

    private readonly WholeValue _values = new();

    /// <param name="result">The type that the caller expects; null: none.</param>
    /// <param name="sweep">The values of the lambda's second parameter; null: it has none.</param>
    /// <exception cref="ArgumentException">The lambda is no call that a worker can make.</exception>
    /// <exception cref="NotSupportedException">
    /// An argument or the result would not arrive whole, or the method cannot be awaited.
    /// </exception>
    public MethodCall(LambdaExpression lambda, Type? result, IReadOnlyList<object?>? sweep = null)
    {
        var service = lambda.Parameters[0];
        if (Unconverted(lambda.Body) is not MethodCallExpression { Object: { } target, Method: var method } call
            || Unconverted(target) != service)
        {
            throw new ArgumentException(
                $"'{lambda}' must be one call of a method of {service.Type.Name}, as in t => t.Fit(settings).");
        }

        MethodEnd.Require(method);
        if (result is not null) RequireResult(method, result);
        var arguments = call.Arguments.Zip(method.GetParameters(), (given, to) => Argument(given, to, lambda, sweep));
        Json = new JsonObject
        {
            ["service"] = service.Type.AssemblyQualifiedName,
            ["type"] = method.DeclaringType!.AssemblyQualifiedName,
            ["method"] = $"{(method.IsGenericMethod ? method.GetGenericMethodDefinition() : method)}",
            ["typeArguments"] =
                new JsonArray([.. method.GetGenericArguments().Select(one => one.AssemblyQualifiedName)]),
            ["result"] = result?.AssemblyQualifiedName,
            ["arguments"] = new JsonArray([.. arguments]),
        }.ToJsonString();
        var words =
            Word().Matches(AsyncSuffix().Replace(method.Name, "")).Select(word => word.Value.ToLowerInvariant());
        Name = string.Join('-', words) is { Length: > 0 and <= 50 } name ? name : "method";
    }

    public string Json { get; }

    /// <summary>The method's name as specs write names: <c>FitModelAsync</c> is <c>fit-model</c>.</summary>
    public string Name { get; }

    /// <summary>The steps whose results it takes, by the number in <see cref="StepVariable"/>.</summary>
    public List<MethodStep> Needs { get; } = [];

    private static Expression Unconverted(Expression given) =>
        given is UnaryExpression { NodeType: ExpressionType.Convert, Method: null } cast ? cast.Operand : given;

    private static void RequireResult(MethodInfo method, Type result)
    {
        var returned = MethodEnd.ResultOf(method);
        if (returned != result)
        {
            throw new ArgumentException($"{method.Name} gives a {returned.Name}. Name that type as the result.");
        }

        if (MethodEnd.IsTask(result))
        {
            throw new NotSupportedException($"The result of {method.Name} is a task. Await it in the method.");
        }

        var isOpen = ValueJson.Of(result) is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null };
        if (result == typeof(object) || (result.IsAbstract && isOpen))
        {
            throw new NotSupportedException(
                $"The result of {method.Name} is declared as {result.Name}, so the caller could not read it. "
                + "Declare its own type, or name the possible types in [JsonDerivedType].");
        }
    }

    private JsonObject Argument(
        Expression given, ParameterInfo to, LambdaExpression lambda, IReadOnlyList<object?>? sweep)
    {
        var (type, name) = (to.ParameterType, $"The argument {to.Name}");
        if (type == typeof(LeptonContext) || type == typeof(CancellationToken)) return [];
        if (type.IsByRef) throw new NotSupportedException($"{name} is passed by reference, which cannot travel.");
        if (given is MemberExpression { Member.Name: "Result", Expression: { } owner }
            && owner.Type.IsAssignableTo(typeof(MethodStep)))
        {
            Needs.Add((MethodStep)Evaluator(owner, lambda)(null)!);
            return new() { ["step"] = Needs.Count - 1, ["type"] = given.Type.AssemblyQualifiedName };
        }

        var (evaluate, json) = (Evaluator(given, lambda), ValueJson.Of(type));
        JsonNode? Written(object? swept) => JsonNode.Parse(_values.Write(evaluate(swept), json, name));
        return sweep is not null && new Finder(lambda.Parameters[1]).IsIn(given)
            ? new() { ["values"] = new JsonArray([.. sweep.Select(Written)]) }
            : new() { ["value"] = Written(null) };
    }

    /// <summary>Turns an argument into a function of the sweep's value.</summary>
    private static Func<object?, object?> Evaluator(Expression given, LambdaExpression lambda)
    {
        if (new Finder(lambda.Parameters[0]).IsIn(given))
        {
            throw new ArgumentException($"The argument '{given}' uses the service, which exists only in the worker.");
        }

        var swept = Expression.Parameter(typeof(object));
        var body = lambda.Parameters is [_, var second] && new Finder(second).IsIn(given)
            ? Expression.Invoke(Expression.Lambda(given, second), Expression.Convert(swept, second.Type))
            : given;
        return Expression.Lambda<Func<object?, object?>>(Expression.Convert(body, typeof(object)), swept)
            .Compile(preferInterpretation: true);
    }

    [GeneratedRegex("[A-Z]+(?![a-z])[0-9]*|[A-Z]?[a-z]+[0-9]*")]
    private static partial Regex Word();

    [GeneratedRegex("(?<=.)Async$")]
    private static partial Regex AsyncSuffix();

    private sealed class Finder(ParameterExpression wanted) : ExpressionVisitor
    {
        private bool _isFound;

        public bool IsIn(Expression expression) => Visit(expression) is not null && _isFound;

        protected override Expression VisitParameter(ParameterExpression node)
        {
            _isFound |= node == wanted;
            return node;
        }
    }
}
