using System.Globalization;
using System.Text.Json.Nodes;

namespace Lepton.Client;

/// <summary>Gives a worker the culture and the time zone of its caller, or fails it.</summary>
internal static class CallerLocale
{
    /// <summary>A spec may set no LEPTON_ name.</summary>
    public const string Variable = "CALLER_LOCALE";

    private const string Zone = "TZ";

    /// <summary>These differ between systems under one name, and users and apps change them.</summary>
    private static readonly (Func<CultureInfo, string> Get, Action<CultureInfo, string> Set)[] s_formats =
    [
        (c => c.NumberFormat.NumberDecimalSeparator, (c, text) => c.NumberFormat.NumberDecimalSeparator = text),
        (c => c.NumberFormat.NumberGroupSeparator, (c, text) => c.NumberFormat.NumberGroupSeparator = text),
        (c => c.NumberFormat.NegativeSign, (c, text) => c.NumberFormat.NegativeSign = text),
        (c => c.NumberFormat.CurrencySymbol, (c, text) => c.NumberFormat.CurrencySymbol = text),
        (c => c.NumberFormat.CurrencyDecimalSeparator, (c, text) => c.NumberFormat.CurrencyDecimalSeparator = text),
        (c => c.NumberFormat.CurrencyGroupSeparator, (c, text) => c.NumberFormat.CurrencyGroupSeparator = text),
        (c => c.DateTimeFormat.DateSeparator, (c, text) => c.DateTimeFormat.DateSeparator = text),
        (c => c.DateTimeFormat.TimeSeparator, (c, text) => c.DateTimeFormat.TimeSeparator = text),
        (c => c.DateTimeFormat.ShortDatePattern, (c, text) => c.DateTimeFormat.ShortDatePattern = text),
        (c => c.DateTimeFormat.LongDatePattern, (c, text) => c.DateTimeFormat.LongDatePattern = text),
        (c => c.DateTimeFormat.ShortTimePattern, (c, text) => c.DateTimeFormat.ShortTimePattern = text),
        (c => c.DateTimeFormat.LongTimePattern, (c, text) => c.DateTimeFormat.LongTimePattern = text),
        (c => c.DateTimeFormat.AMDesignator, (c, text) => c.DateTimeFormat.AMDesignator = text),
        (c => c.DateTimeFormat.PMDesignator, (c, text) => c.DateTimeFormat.PMDesignator = text),
        (c => c.TextInfo.ListSeparator, (c, text) => c.TextInfo.ListSeparator = text),
    ];

    /// <summary>Without the data of cultures, .NET sorts by code points.</summary>
    private static bool HasCultureData => CultureInfo.InvariantCulture.CompareInfo.Compare("a", "B") < 0;

    /// <summary>The local offsets in January and July. The year is fixed, so a repeated submit is the same.</summary>
    private static string Offsets => string.Join(' ', ((int[])[1, 7]).Select(month =>
        TimeZoneInfo.Local.GetUtcOffset(new DateTimeOffset(2025, month, 15, 0, 0, 0, default))));

    /// <summary>Adds the locale of the calling code. A time zone that the spec names stays.</summary>
    /// <param name="inherited">What the job sets for all its tasks.</param>
    public static SpecRun AddTo(SpecRun run, SpecRun? inherited = null)
    {
        var (variables, culture) = (new Dictionary<string, string>(run.Env ?? []), CultureInfo.CurrentCulture);
        var locale = new JsonObject
        {
            ["culture"] = culture.Name,
            ["ui"] = CultureInfo.CurrentUICulture.Name,
            ["needsData"] = culture.Name != "" && HasCultureData,
            ["formats"] = new JsonArray([.. s_formats.Select(format => JsonValue.Create(format.Get(culture)))]),
        };
        var isNamed = inherited?.Env?.ContainsKey(Zone) == true || !variables.TryAdd(Zone, ZoneName());
        if (!isNamed) locale["offsets"] = Offsets;

        // A dollar sign could begin a placeholder.
        variables[Variable] = locale.ToJsonString().Replace("$", @"\u0024", StringComparison.Ordinal);
        return run with { Env = variables };
    }

    /// <summary>Sets the culture of the calling asynchronous method, and of all that it calls.</summary>
    /// <exception cref="NotSupportedException">This process lacks the culture or the time zone.</exception>
    public static void Enter(LeptonContext task)
    {
        if (task.Variable(Variable) is not { } text) return;
        var locale = JsonNode.Parse(text)!;
        if ((string?)locale["offsets"] is { } offsets && offsets != Offsets)
        {
            throw new NotSupportedException(
                $"The worker lacks the caller's time zone, {task.Variable(Zone)}. Install tzdata on the node or in "
                + $"the image, or name another zone as {Zone} in Run.Env.");
        }

        var culture = Named((string)locale["culture"]!, (bool)locale["needsData"]!);
        foreach (var ((get, set), given) in s_formats.Zip(locale["formats"]!.AsArray()))
        {
            if ((string)given! is var format && format != get(culture)) set(culture, format);
        }

        CultureInfo.CurrentCulture = culture;
        CultureInfo.CurrentUICulture = Named((string)locale["ui"]!, needsData: false);
    }

    private static string ZoneName() => TimeZoneInfo.Local is { HasIanaId: false } local
        && TimeZoneInfo.TryConvertWindowsIdToIanaId(local.Id, out var id)
            ? id
            : TimeZoneInfo.Local.Id;

    private static CultureInfo Named(string name, bool needsData)
    {
        try
        {
            if (!needsData || HasCultureData) return new(name);
        }
        catch (CultureNotFoundException)
        {
            // The remedy is the same.
        }

        throw new NotSupportedException(
            $"The worker lacks the caller's culture, {name}. Give it ICU and turn InvariantGlobalization off, or "
            + "set the caller's CurrentCulture and CurrentUICulture to CultureInfo.InvariantCulture.");
    }
}
