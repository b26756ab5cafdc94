using System.Text.Json.Serialization;
using Lepton.Cli.Comparing;
using Lepton.Cli.Doctor;
using Lepton.Cli.Tuning;
using Lepton.Client.Wire;
using Lepton.Specs;

namespace Lepton.Cli.Output;

/// <summary>A setting as <c>config list</c> writes it.</summary>
internal sealed record SettingLine(string Key, string Value, string From);

/// <summary>A context as <c>config contexts</c> writes it.</summary>
internal sealed record ContextLine(string Name, bool Current, string? Server, string? Output);

/// <summary>An output as <c>outputs</c> writes it, and, with its file, as <c>download</c> does.</summary>
internal sealed record OutputLine(
    string Task, string Name, long SizeBytes, string Region, string Sha256, string? File = null)
{
    public string? NameInJob { get; init; }

    public bool? WorkingFile { get; init; }

    public string? Node { get; init; }

    public bool? Lost { get; init; }
}

/// <summary>What <c>convert</c> writes. The notes that change the outcome come first.</summary>
internal sealed record ConversionReport(string Spec, bool ChangesOutcome, ConversionNote[] Notes);

/// <summary>What this program itself writes as JSON; everything else is the body of the REST API.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(SettingLine[]))]
[JsonSerializable(typeof(ContextLine[]))]
[JsonSerializable(typeof(Finding[]))]
[JsonSerializable(typeof(RegionApply[]))]
[JsonSerializable(typeof(OutputLine[]))]
[JsonSerializable(typeof(Compared[]))]
[JsonSerializable(typeof(ConversionReport))]
[JsonSerializable(typeof(ClusterDetail[]))]
[JsonSerializable(typeof(History))]
[JsonSerializable(typeof(TuningReport))]
internal sealed partial class CliJson : JsonSerializerContext;
