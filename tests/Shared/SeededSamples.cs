using System.Globalization;
using CsCheck;

// The compiler prefers extension methods of an enclosing namespace to those of CsCheck.
namespace Lepton;

/// <summary>
/// Runs a property on the same inputs each time; CsCheck's own seed fixes only the first iteration. The variable
/// <c>LEPTON_TEST_SEED</c> chooses other inputs. CsCheck shrinks an input that fails, and reports its seed.
/// </summary>
internal static class SeededSamples
{
    private const long Iterations = 100;

    private static readonly ulong s_seed = Environment.GetEnvironmentVariable("LEPTON_TEST_SEED") is [_, ..] text
        ? ulong.Parse(text, CultureInfo.InvariantCulture)
        : 0;

#pragma warning disable RS0030 // This class is the one caller of CsCheck's runner.
    public static void Sample<T>(
        this Gen<T> gen, Action<T> assert, long iter = Iterations, string? seed = null, Func<T, string>? print = null)
    {
        foreach (var (input, inputSeed) in Inputs(gen, iter, seed))
        {
            try
            {
                assert(input);
            }
            catch
            {
                Check.Sample(gen, assert, seed: inputSeed, iter: iter, threads: 1, print: print);
                throw;
            }
        }
    }

    public static async Task SampleAsync<T1, T2, T3>(
        this Gen<(T1, T2, T3)> gen, Func<T1, T2, T3, Task> assert, long iter = Iterations)
    {
        foreach (var (input, inputSeed) in Inputs(gen, iter, null))
        {
            try
            {
                await assert(input.Item1, input.Item2, input.Item3);
            }
            catch
            {
                await Check.SampleAsync(gen, assert, seed: inputSeed, iter: iter, threads: 1);
                throw;
            }
        }
    }

    private static IEnumerable<(T Input, string Seed)> Inputs<T>(Gen<T> gen, long count, string? seed)
    {
        var random = (seed ?? Check.Seed) is { } first ? PCG.Parse(first) : new PCG(1, s_seed);
        for (var i = 0L; i < count; i++)
        {
            var before = random.ToString();
            yield return (gen.Generate(random, null, out _), before);
        }
    }
#pragma warning restore RS0030

    /// <summary>Looks for an input that shows a planted bug. No time is spent on shrinking that input.</summary>
    public static bool Finds<T>(this Gen<T> gen, Func<T, bool> showsBug, long iter = Iterations) =>
        Inputs(gen, iter, null).Any(drawn => showsBug(drawn.Input));

    public static void Sample<T1, T2>(
        this Gen<(T1, T2)> gen, Action<T1, T2> assert, long iter = Iterations) =>
        gen.Sample(v => assert(v.Item1, v.Item2), iter);

    public static void Sample<T1, T2>(
        this Gen<(T1, T2)> gen, Func<T1, T2, bool> holds, long iter = Iterations) =>
        gen.Sample(v => holds(v.Item1, v.Item2), iter);

    public static void Sample<T1, T2, T3>(
        this Gen<(T1, T2, T3)> gen, Action<T1, T2, T3> assert, long iter = Iterations) =>
        gen.Sample(v => assert(v.Item1, v.Item2, v.Item3), iter);

    public static void Sample<T1, T2, T3>(
        this Gen<(T1, T2, T3)> gen, Func<T1, T2, T3, bool> holds, long iter = Iterations) =>
        gen.Sample(v => holds(v.Item1, v.Item2, v.Item3), iter);

    public static void Sample<T1, T2, T3, T4>(
        this Gen<(T1, T2, T3, T4)> gen, Action<T1, T2, T3, T4> assert, long iter = Iterations) =>
        gen.Sample(v => assert(v.Item1, v.Item2, v.Item3, v.Item4), iter);

    public static void Sample<T1, T2, T3, T4>(
        this Gen<(T1, T2, T3, T4)> gen, Func<T1, T2, T3, T4, bool> holds, long iter = Iterations) =>
        gen.Sample(v => holds(v.Item1, v.Item2, v.Item3, v.Item4), iter);

    public static void Sample<T1, T2, T3, T4, T5>(
        this Gen<(T1, T2, T3, T4, T5)> gen, Action<T1, T2, T3, T4, T5> assert, long iter = Iterations) =>
        gen.Sample(v => assert(v.Item1, v.Item2, v.Item3, v.Item4, v.Item5), iter);

    public static void Sample<T1, T2, T3, T4, T5>(
        this Gen<(T1, T2, T3, T4, T5)> gen, Func<T1, T2, T3, T4, T5, bool> holds, long iter = Iterations) =>
        gen.Sample(v => holds(v.Item1, v.Item2, v.Item3, v.Item4, v.Item5), iter);

    public static void Sample<T1, T2, T3, T4, T5, T6>(
        this Gen<(T1, T2, T3, T4, T5, T6)> gen, Action<T1, T2, T3, T4, T5, T6> assert, long iter = Iterations) =>
        gen.Sample(v => assert(v.Item1, v.Item2, v.Item3, v.Item4, v.Item5, v.Item6), iter);

    public static void Sample<T1, T2, T3, T4, T5, T6>(
        this Gen<(T1, T2, T3, T4, T5, T6)> gen, Func<T1, T2, T3, T4, T5, T6, bool> holds, long iter = Iterations) =>
        gen.Sample(v => holds(v.Item1, v.Item2, v.Item3, v.Item4, v.Item5, v.Item6), iter);

    public static void Sample<T>(
        this Gen<T> gen, Func<T, bool> holds, long iter = Iterations, Func<T, string>? print = null) =>
        gen.Sample(input => Assert.True(holds(input), "The property does not hold."), iter, print: print);
}
