using System.Reflection;

namespace Lepton.House.Tests.Surface;

/// <summary>
/// What a program can name of an assembly, as text: a line for each public type, and indented below it a line for each thing that can be used of it.
/// </summary>
internal static class PublicSurface
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly Type[] s_everybodys = [typeof(object), typeof(ValueType), typeof(Enum)];

    /// <summary>Each type with its lines, in the order of their names.</summary>
    public static IEnumerable<(string Type, string[] Members)> Of(Assembly assembly) =>
        from type in assembly.GetExportedTypes()
        where type.Namespace is { } space && !space.StartsWith("OrleansCodeGen", StringComparison.Ordinal)
        let name = $"{Kind(type)} {Name(type)}"
        orderby name.Split(' ')[^1], name
        select (name, MembersOf(type).Distinct().Order(StringComparer.Ordinal).ToArray());

    private static IEnumerable<string> MembersOf(Type type)
    {
        if (type.IsEnum) return type.GetFields(BindingFlags.Public | BindingFlags.Static).Select(f => $"{f.Name} = {f.GetRawConstantValue()}");
        var above = type.GetInterfaces().Where(i => i.IsVisible && i.Name != "IEquatable`1");
        if (type.BaseType is { } parent && !s_everybodys.Contains(parent)) above = above.Append(parent);
        return above.Select(a => $"is {Name(a)}")
            .Concat(type.GetConstructors(Declared).Where(c => !c.IsStatic && IsSeen(c)).Select(c => $"new({Parameters(c)})"))
            .Concat(type.GetFields(Declared).Where(IsSeen).Select(f => $"{(f.IsStatic ? "static " : "")}{Name(f.FieldType)} {f.Name}"))
            .Concat(RoutesAndCodes(type))
            .Concat(type.GetMethods(Declared).Concat(type.BaseType == typeof(Client.LeptonClient) ? type.BaseType.GetMethods(Declared) : []).Where(m => IsSeen(m) && !IsOfEveryRecord(m)).Select(Line));
    }

    /// <summary>The values of routes and error codes count too, because other programs send and compare them.</summary>
    private static IEnumerable<string> RoutesAndCodes(Type type) =>
        from constant in type.GetFields(BindingFlags.Public | BindingFlags.Static)
        where constant.IsLiteral
        where constant.Name == "Route" || type.Name.EndsWith("Routes", StringComparison.Ordinal)
            || type.Name.EndsWith("Codes", StringComparison.Ordinal)
        select $"const {constant.Name} = {constant.GetRawConstantValue()}";

    private static string Line(MethodInfo method)
    {
        var how = method.IsStatic ? "static " : "";
        if (method.IsSpecialName && method.GetParameters().Length == 0 && method.Name.StartsWith("get_", StringComparison.Ordinal))
        {
            return $"{how}get {Name(method.ReturnType)} {method.Name[4..]}";
        }

        if (method.IsSpecialName && method.GetParameters() is [var value] && method.Name.StartsWith("set_", StringComparison.Ordinal))
        {
            var isInit = method.ReturnParameter.GetRequiredCustomModifiers().Any(m => m.Name == "IsExternalInit");
            return $"{how}{(isInit ? "init" : "set")} {Name(value.ParameterType)} {method.Name[4..]}";
        }

        var generic = method.IsGenericMethod ? $"<{string.Join(", ", method.GetGenericArguments().Select(Name))}>" : "";
        return $"{how}{Name(method.ReturnType)} {method.Name}{generic}({Parameters(method)})";
    }

    private static string Parameters(MethodBase method) =>
        string.Join(", ", method.GetParameters().Select(p => $"{(p.IsOut ? "out " : p.ParameterType.IsByRef ? "ref " : "")}{Name(p.ParameterType)} {p.Name}{(p.IsOptional ? " = default" : "")}"));

    private static string Kind(Type type) => type switch
    {
        { IsEnum: true } => "enum",
        { IsInterface: true } => "interface",
        { IsValueType: true } => "struct",
        { IsAbstract: true, IsSealed: true } => "static class",
        _ => $"{(type.IsAbstract ? "abstract " : type.IsSealed ? "sealed " : "")}{(type.GetMethod("<Clone>$") is null ? "class" : "record")}",
    };

    /// <summary>What the system brings is written without its namespace.</summary>
    private static string Name(Type type)
    {
        if (type.IsByRef) return Name(type.GetElementType()!);
        if (type.IsArray) return $"{Name(type.GetElementType()!)}[]";
        if (type.IsGenericParameter) return type.Name;
        if (Nullable.GetUnderlyingType(type) is { } inner) return $"{Name(inner)}?";
        var isOurs = type.Namespace!.StartsWith("Lepton", StringComparison.Ordinal);
        var name = $"{(type.IsNested ? $"{Name(type.DeclaringType!)}." : isOurs ? $"{type.Namespace}." : "")}{type.Name.Split('`')[0]}";
        return type.IsGenericType ? $"{name}<{string.Join(", ", type.GetGenericArguments().Select(Name))}>" : name;
    }

    private static bool IsSeen(MethodBase m) => m.IsPublic || ((m.IsFamily || m.IsFamilyOrAssembly) && !m.DeclaringType!.IsSealed);

    private static bool IsSeen(FieldInfo f) => f.IsPublic || ((f.IsFamily || f.IsFamilyOrAssembly) && !f.DeclaringType!.IsSealed);

    private static bool IsOfEveryRecord(MethodInfo method) =>
        method.Name is "Equals" or "GetHashCode" or "ToString" or "PrintMembers" or "<Clone>$" or "get_EqualityContract" or "op_Equality" or "op_Inequality";
}
