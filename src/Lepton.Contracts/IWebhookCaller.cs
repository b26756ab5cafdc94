using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Calls a webhook of the region for a job that has ended.</summary>
public interface IWebhookCaller
{
    /// <summary>Answers <see cref="Ack"/>, <see cref="Busy"/> to be asked again, or <see cref="Refused"/>.</summary>
    Task<Reply> Deliver(string webhook, JobRow ended);
}
