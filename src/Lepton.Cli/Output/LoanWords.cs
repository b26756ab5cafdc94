using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>Tells the queues that have lent their quota who has it, and how soon they can have it back.</summary>
internal static class LoanWords
{
    /// <param name="amountOf">Writes an amount of a kind with its unit.</param>
    public static IEnumerable<string> Of(IEnumerable<QueueDetail> queues, Func<QueueAmount, long, string> amountOf) =>
        from queue in queues
        from amount in queue.Amounts
        where amount.Borrowers is [_, ..]
        let borrowers = amount.Borrowers!.Value.Select(borrower =>
            $"{borrower.Queue} borrows {amountOf(amount, borrower.Amount)} ({Return(borrower)})")
        select $"{queue.Name} in {queue.Region} lends: {string.Join(", ", borrowers)}";

    private static string Return(QueueBorrower borrower) => borrower.ReturnsWithinSeconds is { } seconds
        ? $"back within {Words.Span(TimeSpan.FromSeconds(seconds))} of a submit"
        : "back when its tasks end";
}
