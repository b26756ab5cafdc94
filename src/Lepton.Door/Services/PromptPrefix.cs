using System.Text.Json;
using Lepton.Model;

namespace Lepton.Door;

/// <summary>Hashes the part of a prompt that later requests of the same conversation begin with.</summary>
/// <remarks>
/// Of a chat that is its messages up to the first of the user: the system prompt alone would send all chats to one
/// replica. Of a plain prompt it is the first <see cref="PromptBytes"/> bytes.
/// </remarks>
internal static class PromptPrefix
{
    private const int PromptBytes = 1024;

    /// <summary>Returns null for a body that holds no prompt.</summary>
    public static ulong? Of(ReadOnlySpan<byte> body)
    {
        try
        {
            var json = new Utf8JsonReader(body);
            if (!json.Read() || json.TokenType != JsonTokenType.StartObject) return null;
            while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
            {
                var isPrompt = json.ValueTextEquals("messages"u8) || json.ValueTextEquals("input"u8)
                    || json.ValueTextEquals("prompt"u8);
                json.Read();
                if (isPrompt && json.TokenType == JsonTokenType.StartArray) return OfMessages(ref json, body);
                if (isPrompt && json.TokenType == JsonTokenType.String) return Fnv.Of(Start(json.ValueSpan));
                json.Skip();
            }
        }
        catch (JsonException)
        {
            // The replica says what is wrong with the body.
        }

        return null;
    }

    /// <summary>Returns the rendezvous weight of a replica for a prompt. All silos get the same.</summary>
    public static ulong Weight(ulong prompt, ulong replica) => new Scheduling.SeedStream(prompt ^ replica).NextUInt64();

    private static ulong OfMessages(ref Utf8JsonReader json, ReadOnlySpan<byte> body)
    {
        var start = (int)json.BytesConsumed;
        var isUser = false;
        while (!isUser && json.Read() && json.TokenType == JsonTokenType.StartObject)
        {
            while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
            {
                var isRole = json.ValueTextEquals("role"u8);
                json.Read();
                isUser |= isRole && json.TokenType == JsonTokenType.String && json.ValueTextEquals("user"u8);
                json.Skip();
            }
        }

        // A list may hold tokens or texts in place of messages.
        return Fnv.Of(isUser ? body[start..(int)json.BytesConsumed] : Start(body[start..]));
    }

    private static ReadOnlySpan<byte> Start(ReadOnlySpan<byte> text) => text[..Math.Min(text.Length, PromptBytes)];
}
