using System.Runtime.InteropServices;
using Lepton.Model;

namespace Lepton.Cuda.Contexts;

/// <summary>What the child process of a context check does: one context on the one visible device, opened and closed. Any program can offer it under the verb.</summary>
public static unsafe class ContextChild
{
    public const string Verb = "check-context";
    internal const string ComputeVerb = "check-compute", DriverVerb = "check-driver";
    internal const int Ok = 0;
    internal const int Failed = 3;
    internal const int NoLibrary = 4;

    /// <summary>Says in one line how it went; the exit code says it to the parent.</summary>
    public static int Run(string library, TextWriter output)
    {
        var cuda = new Driver(library);
        if (cuda.Init() && cuda.Retain() && cuda.Release())
        {
            output.WriteLine($"A context opened and closed; {cuda.Count} device visible.");
            return Ok;
        }

        output.WriteLine(cuda.Missing ?? $"{cuda.Call} answered {cuda.Code}.");
        return cuda.Missing is null ? Failed : NoLibrary;
    }

    /// <summary>Writes a verdict before each step that may crash or hang. The last one counts.</summary>
    /// <param name="computes">False: CUDA is only initialised, which takes nothing of a GPU.</param>
    internal static int Check(string library, bool computes, TextWriter output)
    {
        void Write(ChildVerdict verdict) => verdict.Write(output);
        Write(new(ComputeOutcome.Failed, 0, $"CUDA crashes or hangs when it opens the GPU. {ChildVerdict.Reset}"));
        var cuda = new Driver(library);
        var isOpen = cuda.Init() && (!computes || cuda.Retain());
        Write(cuda.Missing is { } missing ? new(ComputeOutcome.NotChecked, 0, missing)
            : !isOpen ? ChildVerdict.Of(cuda.Call, cuda.Code)
            : computes ? TestKernel.Run(cuda.Handle, Write)
            : new(ComputeOutcome.NotChecked, 0, "CUDA starts."));
        return Ok;
    }

    /// <summary>The calls of CUDA's library. After one that has returned false, the properties say why.</summary>
    private sealed class Driver(string library)
    {
        private int _device;

        public nint Handle { get; private set; }

        public int Count { get; private set; }

        public string Call { get; private set; } = "";

        public int Code { get; private set; }

        /// <summary>Says which library or call is not there.</summary>
        public string? Missing { get; private set; }

        public bool Init()
        {
            if (!NativeLibrary.TryLoad(library, out var handle))
            {
                Missing = $"{library} {ChildVerdict.NoLibrary}";
                return false;
            }

            Handle = handle;
            return Find("cuInit", out var call) && Went(((delegate* unmanaged<uint, int>)call)(0));
        }

        public bool Retain()
        {
            int count = 0, device = 0;
            nint context;
            var isOpen = Find("cuDeviceGetCount", out var call) && Went(((delegate* unmanaged<int*, int>)call)(&count))
                && Find("cuDeviceGet", out call) && Went(((delegate* unmanaged<int*, int, int>)call)(&device, 0))
                && Find("cuDevicePrimaryCtxRetain", out call)
                && Went(((delegate* unmanaged<nint*, int, int>)call)(&context, device));
            (Count, _device) = (count, device);
            return isOpen;
        }

        public bool Release() => Find("cuDevicePrimaryCtxRelease_v2", out var call)
            && Went(((delegate* unmanaged<int, int>)call)(_device));

        private bool Find(string call, out nint address)
        {
            Call = call;
            if (NativeLibrary.TryGetExport(Handle, call, out address)) return true;
            Missing = $"{library} has no {call}.";
            return false;
        }

        private bool Went(int code) => (Code = code) == 0;
    }
}
