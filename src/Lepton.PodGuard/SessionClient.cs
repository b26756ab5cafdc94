using System.Runtime.InteropServices;
using Lepton.Agent;
using Lepton.Agent.Keeping;
using Lepton.Agent.Pods.Wire;

namespace Lepton.PodGuard;

/// <summary>
/// Stands in, at the agent, for the command of a <c>lepton exec</c> that runs in a pod. It works in the pod's control
/// folder, hands its streams to the guard, and exits as the command does.
/// </summary>
internal static unsafe partial class SessionClient
{
    private const int Input = 0, Output = 1, Errors = 2;
    private const int Killed = 128 + Native.SigKill;
    private const short Readable = 1;

    public static int Run(bool hasTerminal, string[] variables, string[] command)
    {
        using var line = GuardLine.Open(".", TimeSpan.Zero);
        if (line is null) return Killed;
        try
        {
            if (hasTerminal) PseudoTerminal.MakeRaw(Input);
            line.Send(new Frame(GuardWords.Exec, [(GuardWords.Terminal, hasTerminal ? "yes" : "")])
            {
                Command = command,
                Environment = variables,
            });
            line.SendDescriptors(Input, Output, Errors);
            var answer = line.Receive();
            if (answer.Verb == GuardWords.Done)
            {
                if (hasTerminal) Relay(line.ReceiveDescriptors()[0], line.Descriptor);
                answer = line.Receive();
            }
            else
            {
                var text = $"lepton: {answer[GuardWords.Why]}{(hasTerminal ? "\r" : "")}\n";
                WriteAll(Errors, System.Text.Encoding.UTF8.GetBytes(text));
            }

            return (int)(answer.Number(GuardWords.Code) ?? Killed);
        }
        catch (IOException)
        {
            return Killed;
        }
    }

    /// <summary>Copies between both terminals until the command has ended and all its output is through.</summary>
    private static void Relay(int master, int guard)
    {
        using var resized = OperatingSystem.IsLinux()
            ? PosixSignalRegistration.Create(PosixSignal.SIGWINCH, _ => PseudoTerminal.CopySize(Input, master))
            : null;
        PseudoTerminal.CopySize(Input, master);
        Threads.Start(() =>
        {
            while (Copy(Input, master))
            {
            }
        });
        var watched = stackalloc Watched[] { new(master, Readable, 0), new(guard, Readable, 0) };
        while (Poll(watched, 2, -1) < 0 || (watched[0].Seen != 0 && Copy(master, Output)))
        {
        }
    }

    private static bool Copy(int from, int to)
    {
        const int Size = 16 * 1024;
        var buffer = stackalloc byte[Size];
        return Read(from, buffer, Size) is > 0 and var length && WriteAll(to, new(buffer, (int)length));
    }

    private static bool WriteAll(int to, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* first = bytes)
        {
            for (nint done = 0, more; done < bytes.Length; done += more)
            {
                if ((more = Write(to, first + done, bytes.Length - done)) <= 0) return false;
            }
        }

        return true;
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(Watched* watched, nuint count, int milliseconds);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(int descriptor, byte* buffer, nint count);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(int descriptor, byte* bytes, nint count);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Watched(int Descriptor, short Wanted, short Seen);
}
