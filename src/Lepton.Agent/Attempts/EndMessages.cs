using Lepton.Model;

namespace Lepton.Agent.Attempts;

internal static class EndMessages
{
    /// <summary>Adds a sentence to the message of an attempt's end.</summary>
    public static AttemptEnd Saying(this AttemptEnd end, string why) => end with
    {
        Message = end.Message is "" ? why
            : end.Message.EndsWith('.') ? $"{end.Message} {why}" : $"{end.Message}. {why}",
    };
}
