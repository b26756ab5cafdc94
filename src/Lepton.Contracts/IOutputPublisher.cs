using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Puts the outputs of a task that has succeeded into a store.</summary>
internal interface IOutputPublisher
{
    /// <summary>Answers <see cref="Publication"/>, or <see cref="Busy"/> to be asked again.</summary>
    Task<Reply> Publish(TaskRow task, string prefix);

    /// <summary>Removes what its attempts have uploaded, once the publication is stored. It never fails.</summary>
    Task Clear(TaskRow task, string prefix);
}
