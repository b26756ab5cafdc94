using System.Text.RegularExpressions;

namespace Lepton.House.Tests;

/// <summary>Keeps second copies of the parsers and of the helpers in <c>src/Shared</c> out of the product.</summary>
public sealed class OneOfEachTests
{
    /// <summary>The sample is a user's program, so it shares no code with the product.</summary>
    private static readonly (string Path, string Text)[] s_sources =
    [
        .. from file in House.Sources(".cs")
           let path = Path.GetRelativePath(House.Root, file)
           where Regex.IsMatch(path, @"^(src|grains|silos)/(?!Lepton\.Sample)")
           select (path, File.ReadAllText(file)),
    ];

    /// <summary>The exceptions rename sockets, marks, logs and stores, and write no content.</summary>
    [Fact]
    public void Files_are_replaced_by_AtomicFile() =>
        OnlyIn("AtomicFile|Keepers|PauseMark|LeftLogs|RegionRestore", @"\bFile\.(Move|Replace)\(");

    /// <summary>The exceptions use paths only for drafts and records in the attempt's own folder.</summary>
    [Fact]
    public void Folders_that_a_job_fills_are_used_through_ConfinedFolder()
    {
        const string Outside = @"^(?!src/Lepton\.Agent/)";
        const string OfJob = @"[fF]older\.(Work|Out|Inputs|Restore|(Default)?Checkpoint|OfTask)\b|GroupFolder\(";
        const string ByPath = @"(?<![.\w])((File|Directory|WholeFile|AtomicFile|FileRights)\.\w+|Path\.Exists"
            + @"|new (File|Directory)Info|Native\.(Link|Rename|Append)|FileCalls\.(Hold\w*|Names?|MakeLink))\(";
        OnlyIn(Outside, $"{ByPath}[^;{{]*({OfJob})");
        OnlyIn(
            Outside + "|/(TaskMounts|Checkpoint(Folder|Restore|Sender)|SetSnapshot|FileUpload|HeldSet|MapStaging"
            + @"|ProcessRunner|TaskSetting|TeamFolders|AttemptInputs|Staging)\.cs",
            $@"(?s)\A(?=.*?({OfJob})).*?{ByPath}");
    }

    /// <summary>The pure core computes its own pauses, as it may use neither clock nor chance.</summary>
    [Fact]
    public void Pauses_grow_by_Backoff() =>
        OnlyIn(@"Lepton\.Scheduling", @"(?i)(pause|delay|backoff) \*(=| (2|1\.5|\(1 <<|Math\.))");

    /// <summary>Converters read the formats of other schedulers, and BarFrame the decimal counts of tqdm.</summary>
    [Fact]
    public void Units_are_read_by_SizeText_and_DurationText() =>
        OnlyIn("Specs/(Units|Converting)|BarFrame", @"(?i)""Gi?B?"" (or|=>)|""KMGT|""smhd|['""]h['""] =>|\(\?<h>");

    /// <summary>The exceptions are the stores below it, rows of other things, and ranges that were merged.</summary>
    [Fact]
    public void Only_Deleter_removes_artifacts_logs_and_rows_of_jobs()
    {
        const string Deleter = @"/Retention/Deleter\.cs";
        OnlyIn(Deleter + "|/Storage/(Postgres|Sqlite)/", @"\.Purge\(|FileLogStore\.Remove\(");
        OnlyIn(Deleter + @"|/RegionArtifacts\.cs", @"(?i)(artifacts|blobs|\.Local)[!?]?\.Remove\(");
        OnlyIn(
            Deleter + @"|/(HeldRows|RegionGrainStorage|MemoryRegionStore|AuditCopies|SegmentWriter)\.cs",
            @"RowWrite\([^;]*, null\)");
        OnlyIn(@"/(RegionArtifacts|DeletedFileRelease)\.cs", @"\bDateBack\(");
        OnlyIn(
            @"^(?!src/Lepton\.Hosting/(Artifacts|Blobs|Buckets|Data|Logs|Maps|Retention)/)"
            + @"|/(FolderBlobStore|FolderNotes|BucketCopies|UploadJournal|IncomingFiles?|FileLogStore|LogFolder"
            + @"|ResultParts)\.cs",
            @"(?i)(file|directory|folder)\.Delete\(");
    }

    [Fact]
    public void Only_ChildProcess_kills_a_tree() => OnlyIn(@"/ChildProcess\.cs", "entireProcessTree");

    [Fact]
    public void Only_Fnv_has_the_prime_of_that_hash() => OnlyIn(@"/Fnv\.cs", "(?i)1099511628211|0x100000001b3");

    [Fact]
    public void Only_Readable_chooses_the_unit_of_a_size() =>
        OnlyIn(@"/Readable\.cs", @"""KiB"", ""MiB""|\} KiB""\)[,;]");

    /// <summary>The exceptions show a quota, or add quotas up. They do not decide who borrows.</summary>
    [Fact]
    public void Only_Entitlement_says_who_is_within_quota() => OnlyIn(
        @"^(?!src/Lepton\.Scheduling/)|/(Entitlement|QuotaBook|QuotaWords|QueueReport|ShareUses|ShareReach)\.cs",
        @"\bNominalOf\(");

    /// <summary>The exceptions keep a released constructor working.</summary>
    [Fact]
    public void Grains_get_their_services_from_their_constructors() =>
        OnlyIn(@"^(?!grains/)|/(Ledger|Retry)Grain\.cs", @"\bServiceProvider\.Get");

    /// <summary>The exceptions read what .NET, a container engine, Kubernetes or sbatch says.</summary>
    [Fact]
    public void No_case_is_told_by_the_words_of_a_message() => OnlyIn(
        "ProblemMiddleware|JsonTree|AttemptContainer|PodTrouble|SlurmProvider|StoreFormat",
        @"\.(StartsWith|EndsWith|Contains)\(\$?""[^""]*[a-z] [A-Za-z]");

    [Fact]
    public void No_task_is_discarded()
    {
        var discarded =
            from project in s_sources.GroupBy(source => source.Path.Split('/')[1])
            let names = project.SelectMany(source => Regex.Matches(source.Text, @"Task(?:<.+>)? (\w+)\("))
                .Select(method => method.Groups[1].Value).Append("Run").ToHashSet()
            from source in project
            from call in Regex.Matches(source.Text, @"\b_ = (?!await)(?:new .*\))?[\w.?]*?(\w+)\(")
            where names.Contains(call.Groups[1].Value) || call.Value.EndsWith("Async(", StringComparison.Ordinal)
            select $"{Path.GetFileName(source.Path)}: {call.Value}";

        // Methods that return no task have these names too.
        Assert.DoesNotContain(discarded, call => !Regex.IsMatch(call, @"( Close|\.Of)\($"));
    }

    [Fact]
    public void The_build_script_writes_the_marks_that_the_command_line_reads()
    {
        var script = File.ReadAllText(Path.Combine(House.Root, "src/Lepton.Agent/Environments/enter.sh"));
        Assert.Contains($"[lepton: {LogMarks.BuildBegins}", script, StringComparison.Ordinal);
        Assert.Contains($"[lepton: {LogMarks.BuildEnds}", script, StringComparison.Ordinal);
    }

    private static void OnlyIn(string allowed, string pattern) => Assert.Empty(
        from source in s_sources
        where !Regex.IsMatch(source.Path, allowed) && Regex.IsMatch(source.Text, pattern)
        select source.Path);
}
