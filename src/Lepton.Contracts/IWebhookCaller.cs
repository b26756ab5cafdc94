using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Calls a webhook of the region for a job that has ended.</summary>
public interface IWebhookCaller
{
    /// <summary>Answers <see cref="Ack"/>, <see cref="Busy"/> to be asked again, or <see cref="Refused"/>.</summary>
    Task<Reply> Deliver(string webhook, JobRow ended);

    /// <summary>Also reports stalls. An application's own caller gets only the ends of jobs.</summary>
    internal Task<Reply> Deliver(CallWebhook order, JobRow job) =>
        order.Stall is null ? Deliver(order.Name, job) : Task.FromResult<Reply>(Ack.Done);

    internal Task<Reply> Deliver(CallWarningWebhook order) => Task.FromResult<Reply>(Ack.Done);

    internal Task<Reply> Deliver(CallServiceWebhook order) => Task.FromResult<Reply>(Ack.Done);
}
