namespace Lepton.Cli.Replaying;

/// <summary>The commands that export a history from Slurm, and the advice that names them.</summary>
internal static class ExportCommands
{
    public const string JobColumns = "Cluster,JobID,User,Account,Partition,Submit,Eligible,Start,End,"
        + "ElapsedRaw,TimelimitRaw,State,NNodes,AllocTRES,NodeList,JobName";

    public const string Jobs = $"SLURM_TIME_FORMAT=%s sacct -a -X -D -P -S now-90days -E now -o {JobColumns}";
    public const string Nodes = "sinfo -N -h -o '%N|%P|%c|%m|%G|%f|%T'";

    public const string Events =
        "SLURM_TIME_FORMAT=%s sacctmgr -P show events start=now-90days format=Cluster,NodeName,Start,End,State,TRES";

    public const string JobsAdvice = $"Export the jobs with this command:\n  {Jobs}\n"
        + "  Or give a CSV with the columns submit, run and gpus, with times in seconds.";

    public const string NodesAdvice = $"Export the nodes with this command, and give the file to --nodes:\n  {Nodes}\n"
        + "  Or give a CSV with the columns cluster, nodes and gpus_per_node.";

    public const string EventsAdvice = $"Export the events with this command:\n  {Events}";
}
