using System.Text.Json;
using System.Text.Json.Serialization;
using Lepton.Model;

namespace Lepton.Cloud.Commands;

/// <summary>What a provider's command prints. Fields that Lepton does not know are ignored.</summary>
internal sealed record CommandAnswer(string? Outcome, string? Message, string? Id, CommandAnswer.Machine?[]? Machines)
{
    /// <summary>It is read leniently, because a list must not fail for a price.</summary>
    public JsonElement Prices { get; init; }

    [JsonIgnore]
    public ProviderOutcome Meant => Outcome switch
    {
        "ok" => ProviderOutcome.Ok,
        "noCapacity" => ProviderOutcome.NoCapacity,
        "quota" => ProviderOutcome.Quota,
        "refused" => ProviderOutcome.Refused,
        _ => ProviderOutcome.Unknown,
    };

    /// <summary>Null: the text is not one JSON object of this form.</summary>
    public static CommandAnswer? Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<CommandAnswer>(text, JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    internal sealed record Machine(string? Name, string? Id, string? Type, string? Zone, bool? Spot);
}
