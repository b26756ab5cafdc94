using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Reports commands that need a machine of their own, or a login to the other machines of a job.</summary>
internal static partial class MachineCommands
{
    public static void Report(ForeignScript script, Ledger ledger)
    {
        foreach (var call in script.Calls(Command()))
        {
            var advice = call.Groups["engine"].Success
                ? "The node may lack it, and its containers can take other tasks' GPUs. Name the image in `run.image`."
                : "The members of a gang have no ssh to each other. Use torchrun, or mpirun with `gang.mpi`.";
            ledger.Note(script.LineOf(call), isDropped: true, call.Value, advice);
        }
    }

    [GeneratedRegex(
        @"(?<![\w.-])(?:(?<engine>(?:docker|podman|nerdctl)(?= +(?:-\S+ +){0,9}(?:run|exec|start|container|compose"
        + @"|build|pull)\b)|(?:docker-compose|nvidia-docker|enroot)(?= +\S))"
        + @"|(?:ssh|scp|pdsh|pssh|clush|horovodrun)(?= +\S)"
        + @"|(?:deepspeed|colossalai)(?=(?:[^\n;&|]|\\\n){0,400}(?:--host| -H )))")]
    private static partial Regex Command();
}
