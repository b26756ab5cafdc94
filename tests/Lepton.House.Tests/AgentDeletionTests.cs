using System.Text.RegularExpressions;

namespace Lepton.House.Tests;

/// <summary>In the agent, only <c>Deletions</c> deletes files that a task may have written.</summary>
public sealed class AgentDeletionTests
{
    /// <summary>Any call that deletes from a disk, unless it is a call of the owner.</summary>
    private const string Deletes =
        @"(?<!Deletions)\.(Try)?Delete(Folder)?\(|\bUnlink\w*\(|\.MakeWay\(|DeleteOnClose";

    /// <summary>These folders and files delete only caches, environments and the agent's own records.</summary>
    private const string Elsewhere = @"^(Caching|Containers|Environments|Keeping|Devices|Processes|Pods)/"
        + @"|^(Data/(Ranged|Sparse)Download|Health/DiskProbe|Transfers/CachedArtifacts|StateLock|WholeFile)\.cs$";

    /// <summary>The other calls, by file, with what they delete. A new one belongs in <c>Deletions</c>.</summary>
    private static readonly (string File, int Calls, string What)[] s_known =
    [
        ("Attempts/SpareFolders.cs", 2, "folders that no task has changed, and the agent's records in them"),
        ("Attempts/TaskPaths.cs", 6, "the agent's links to the folder of an attempt"),
        ("Checkpoints/CheckpointFolder.cs", 1, "what is in the way of a restored file"),
        ("Checkpoints/CheckpointPrefetches.cs", 1, "a download"),
        ("Checkpoints/CheckpointRestore.cs", 7, "downloads, and what is in their way before the start"),
        ("Checkpoints/CheckpointSender.cs", 1, "the agent's copy"),
        ("Checkpoints/FileReads.cs", 1, "a probe"),
        ("Checkpoints/RestoreSets.cs", 1, "a download"),
        ("Checkpoints/SamePaths.cs", 1, "the agent's links"),
        ("Checkpoints/SetSnapshot.cs", 1, "the agent's links and copies"),
        ("Checkpoints/StagedSet.cs", 1, "a download"),
        ("Holding/HeldFiles.cs", 2, "a set, which calls the owner"),
        ("Holding/HeldSet.cs", 2, "a draft link, and an attempt's folder, which calls the owner"),
        ("Lifecycle/AttemptHost.cs", 1, "an attempt's folder, which calls the owner"),
        ("Lifecycle/RequeueHook.cs", 1, "the agent's mark"),
        ("Logs/LogShipper.cs", 2, "a log that its shipper is done with"),
        ("Maps/ItemFile.cs", 1, "a download"),
        ("Maps/MapObjects.cs", 1, "downloads"),
        ("Native.cs", 1, "a probe"),
        ("Transfers/OutputLayout.cs", 2, "downloads that stand in for links and empty folders, before the start"),
    ];

    [Fact]
    public void No_other_code_deletes_in_the_folders_of_tasks_or_among_held_files()
    {
        var agent = Path.Combine(House.Root, "src/Lepton.Agent");
        var found =
            from file in House.Sources(".cs")
            let path = Path.GetRelativePath(agent, file)
            where !path.StartsWith('.') && path != "Attempts/Deletions.cs" && !Regex.IsMatch(path, Elsewhere)
            let calls = Regex.Count(File.ReadAllText(file), Deletes)
            where calls > s_known.FirstOrDefault(known => known.File == path).Calls
            select $"{path}: {calls}";

        Assert.Empty(found);
    }
}
