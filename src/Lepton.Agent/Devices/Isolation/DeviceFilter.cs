using System.Runtime.InteropServices;

namespace Lepton.Agent.Devices.Isolation;

/// <summary>Has the kernel enforce <see cref="DeviceRule"/>s for a cgroup, by an eBPF program.</summary>
/// <remarks>The program stays with the cgroup, so it also holds while no agent runs.</remarks>
internal static unsafe partial class DeviceFilter
{
    private const long BpfCallOnX64 = 321, BpfCallOnArm64 = 280;
    private const int LoadProgram = 5, AttachProgram = 8, DeviceProgram = 15, DeviceHook = 6;

    // The program is given struct bpf_cgroup_dev_ctx. Its first field holds the kind of access and of device.
    private const int AccessOffset = 0, MajorOffset = 4, MinorOffset = 8;
    private const int Character = 2, ReadOrWrite = (2 | 4) << 16;

    private const byte LoadWord = 0x61, Move = 0xb7, Exit = 0x95;
    private const byte SkipIfAnyBit = 0x45, SkipIfUnequal = 0x55, SkipIfBelow = 0xa5, SkipIfAbove = 0x25;

    private enum Register : byte
    {
        Result,
        Context,
        Access,
        Major,
        Minor,
    }

    /// <summary>Returns why this machine cannot filter devices, or null if it can.</summary>
    public static string? Probe()
    {
        try
        {
            Native.Close(Load([]));
            return null;
        }
        catch (IOException refused)
        {
            return refused.Message;
        }
    }

    /// <summary>Replaces the filter of a cgroup. Files that are open stay open.</summary>
    /// <exception cref="IOException">The kernel refuses it.</exception>
    public static void Attach(string cgroup, IReadOnlyList<DeviceRule> rules)
    {
        var (program, folder) = (Load(rules), NativeProcesses.OpenToRead(cgroup));
        try
        {
            Call(AttachProgram, new AttachRequest(folder, program, DeviceHook));
        }
        finally
        {
            Native.Close(program);
            if (folder >= 0) Native.Close(folder);
        }
    }

    /// <summary>Creating a device file stays allowed: the driver's tools create those of all GPUs.</summary>
    private static Instruction[] Compile(IReadOnlyList<DeviceRule> rules) =>
    [
        Field(Register.Access, AccessOffset),
        new(SkipIfAnyBit, (byte)Register.Access, 2, Character),
        .. Return(allows: true),
        new(SkipIfAnyBit, (byte)Register.Access, 2, ReadOrWrite),
        .. Return(allows: true),
        .. rules.SelectMany(Match),
        .. Return(allows: true),
    ];

    private static Instruction[] Match(DeviceRule rule) =>
    [
        // Fresh values keep the kernel's verifier from following each combination of earlier comparisons.
        Field(Register.Major, MajorOffset),
        Field(Register.Minor, MinorOffset),
        new(SkipIfUnequal, (byte)Register.Major, 4, rule.Major),
        new(SkipIfBelow, (byte)Register.Minor, 3, rule.FirstMinor),
        new(SkipIfAbove, (byte)Register.Minor, 2, rule.LastMinor),
        .. Return(rule.Allows),
    ];

    private static Instruction Field(Register into, short offset) =>
        new(LoadWord, (byte)(((int)Register.Context << 4) | (int)into), offset, 0);

    private static Instruction[] Return(bool allows) =>
        [new(Move, (byte)Register.Result, 0, allows ? 1 : 0), new(Exit, 0, 0, 0)];

    private static int Load(IReadOnlyList<DeviceRule> rules)
    {
        var code = Compile(rules);
        byte noLicence = 0;
        fixed (Instruction* first = code)
        {
            return Call(LoadProgram, new LoadRequest(DeviceProgram, code.Length, (nint)first, (nint)(&noLicence)));
        }
    }

    private static int Call<T>(int command, T request)
        where T : unmanaged
    {
        const int TryAgain = 11;
        var number = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? BpfCallOnX64 : BpfCallOnArm64;
        while (true)
        {
            if (SysCall(number, command, &request, sizeof(T)) is >= 0 and var result) return (int)result;

            // A signal interrupts the verifier.
            if (Marshal.GetLastPInvokeError() == TryAgain) continue;
            throw new IOException($"the kernel refuses the device filter: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long SysCall(long number, long command, void* request, long size);

    /// <summary>This is struct bpf_insn. The source register is in the upper four bits.</summary>
    private readonly record struct Instruction(byte Code, byte Registers, short Offset, int Value);

    /// <summary>The requests are the first fields of union bpf_attr. The kernel takes the others as zero.</summary>
    private readonly record struct LoadRequest(int Type, int Count, long Instructions, long Licence);

    private readonly record struct AttachRequest(int Cgroup, int Program, int Hook);
}
