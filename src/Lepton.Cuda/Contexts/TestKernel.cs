using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Lepton.Model;
using ManagedCuda;
using ManagedCuda.BasicTypes;

namespace Lepton.Cuda.Contexts;

/// <summary>Runs a small kernel through ManagedCuda, and compares its result with the CPU's.</summary>
/// <remarks>No signature or field has a type of ManagedCuda, so this assembly works without that file.</remarks>
internal static class TestKernel
{
    private const int Blocks = 1024, Threads = 256, Words = Blocks * Threads;

    public static string LibraryFile => Path.Combine(AppContext.BaseDirectory, "ManagedCuda", "ManagedCuda.dll");

    /// <summary>The kernel's text, with the zero at its end that the driver needs.</summary>
    public static byte[] Ptx()
    {
        using var text = typeof(TestKernel).Assembly.GetManifestResourceStream("mix.ptx")!;
        var bytes = new byte[text.Length + 1];
        text.ReadExactly(bytes.AsSpan(..^1));
        return bytes;
    }

    /// <summary>Needs an open context on the one visible GPU.</summary>
    /// <param name="cuda">The handle of the driver's library.</param>
    /// <param name="ifLast">Hears the verdict for the case that this process now crashes or hangs.</param>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Only the untrimmed child program runs this.")]
    public static ChildVerdict Run(nint cuda, Action<ChildVerdict> ifLast)
    {
        ifLast(NotRun("The check has crashed or hung in ManagedCuda."));
        try
        {
            var library = AssemblyLoadContext.Default.LoadFromAssemblyPath(LibraryFile);
            AppDomain.CurrentDomain.AssemblyResolve += (_, asked) =>
                new AssemblyName(asked.Name).Name == "ManagedCuda" ? library : null;

            // ManagedCuda knows the driver's library only by its name on Windows.
            NativeLibrary.SetDllImportResolver(library, (name, _, _) => name == "nvcuda" ? cuda : 0);
            return Compute(ifLast);
        }
        catch (Exception failure)
        {
            var cause = failure.GetBaseException().GetType().Name;
            return NotRun($"ManagedCuda cannot be used ({cause}). Restore {LibraryFile}.");
        }
    }

    private static uint Input(int index) => unchecked((uint)index * 2654435761);

    /// <summary>The one product of floats is rounded to the nearest, which gives the same bits everywhere.</summary>
    private static uint Expected(int index)
    {
        var word = unchecked((Input(index) * 1664525) + (uint)index);
        var high = word >> 15;
        return word ^ high ^ BitConverter.SingleToUInt32Bits((float)high * high);
    }

    private static ChildVerdict NotRun(string why, int code = 0) =>
        new(ComputeOutcome.ContextOnly, code, $"A context opens, but no test kernel has run. {why}");

    /// <summary>The process ends right afterwards, which frees all that this allocates.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    [SuppressMessage("Reliability", "CA2000", Justification = "See the summary.")]
    private static ChildVerdict Compute(Action<ChildVerdict> ifLast)
    {
        var words = new uint[Words];
        for (var i = 0; i < Words; i++) words[i] = Input(i);
        var step = "Opening the context";
        try
        {
            var context = new PrimaryContext(0);
            context.SetCurrent();
            step = "Allocating memory";
            var memory = new CudaDeviceVariable<uint>(Words);
            memory.CopyToDevice(words);
            step = "Compiling the kernel";
            var kernel = context.LoadKernelPTX(Ptx(), "mix");
            (kernel.GridDimensions, kernel.BlockDimensions) = (Blocks, Threads);
            step = "The test kernel";
            kernel.RunAsync(CUstream.NullStream, memory.DevicePointer);
            ifLast(new(ComputeOutcome.Failed, 0, $"The test kernel does not end. {ChildVerdict.Reset}"));
            context.Synchronize();
            ifLast(NotRun("The check has crashed or hung in ManagedCuda."));
            memory.CopyToHost(words);
            GC.KeepAlive(context);
        }
        catch (CudaException failure)
        {
            var code = (int)failure.CudaError;
            return ChildVerdict.IsInUse(code) || ChildVerdict.IsOfHardware(code)
                ? ChildVerdict.Of(step, code)
                : NotRun($"{step} answered {code} ({failure.CudaError}).", code);
        }

        var wrong = 0;
        for (var i = 0; i < Words; i++) wrong += words[i] == Expected(i) ? 0 : 1;
        return wrong == 0
            ? new(ComputeOutcome.Passed, 0, "The test kernel has given the right result.")
            : new(
                ComputeOutcome.WrongResult,
                0,
                $"The test kernel has computed {wrong} of {Words} values wrongly. "
                + "Reset or replace the GPU, then run `lepton doctor --run`.");
    }
}
