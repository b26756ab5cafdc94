using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Puts the outputs of a task that has succeeded into a store.</summary>
internal interface IOutputPublisher
{
    /// <summary>Answers <see cref="Publication"/>, or <see cref="Busy"/> to be asked again.</summary>
    Task<Reply> Publish(TaskRow task, string prefix);

    /// <summary>The same for a map whose items are all finished.</summary>
    /// <param name="ranges">Its results, in the order of the items.</param>
    Task<Reply> Publish(JobRow job, MapState map, PublishOutputs order, IAsyncEnumerable<RangeResults> ranges);

    /// <summary>Removes what its attempts have uploaded, once the publication is stored. It never fails.</summary>
    Task Clear(TaskRow task, string prefix);
}
