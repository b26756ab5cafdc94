using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Lepton.Contracts;
using Lepton.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace Lepton.Local.Backups;

/// <summary>
/// <c>region backup SOURCE TARGET</c> and <c>region restore BACKUP TARGET</c>: what <c>lepton region</c> becomes,
/// because this program can read stores.
/// </summary>
public sealed class RegionCommand(TextWriter output, TextWriter error, TimeProvider time, CancellationToken stop)
{
    /// <summary>Exit codes, as the command line has them.</summary>
    private const int Done = 0, Failure = 1, Usage = 2, Refused = 3, Interrupted = 130;

    public Command Create()
    {
        var command = new Command("region", "Back up and restore the data of a region.") { Backup(), Restore() };
        command.Hidden = true;
        return command;
    }

    private Command Backup()
    {
        var source = new Argument<string>("source") { Description = "The region's data folder, or its region file." };
        var target = new Argument<string>("target") { Description = "Folder of backups; made when absent." };
        var keep = new Option<int?>("--keep") { Description = "Backups of the region that stay there." };
        var json = new Option<bool>("--json") { Description = "Print the result as JSON." };
        var command = new Command(
            "backup", "Save a region's data; it may run meanwhile.") { source, target, keep, json };
        command.SetAction((parsed, _) => Guarded(async () =>
        {
            var (folder, region) = Source(parsed.GetRequiredValue(source));
            var made = await new RegionBackup(Codec(), time).Make(
                folder, Path.GetFullPath(parsed.GetRequiredValue(target)), region, parsed.GetValue(keep), stop);
            foreach (var damaged in made.Damaged)
            {
                await error.WriteLineAsync(
                    $"warning: The artifact '{damaged}' is damaged and not in the backup. "
                    + "Remove it, and run the task that makes it again.");
            }

            await Tell(parsed.GetValue(json), made, BackupJson.Default.BackupResult, BackupWords.Of(made));
            return Done;
        }));
        return command;
    }

    private Command Restore()
    {
        var backup = new Argument<string>("backup")
        {
            Description = "A backup, or a folder of backups: the newest there.",
        };
        var target = new Argument<string>("target") { Description = "The region's data folder, or its region file." };
        var replace = new Option<bool>("--replace") { Description = "Move aside what a region has there." };
        var without = new Option<bool>("--without-damaged") { Description = "Leave out damaged logs and artifacts." };
        var json = new Option<bool>("--json") { Description = "Print the result as JSON." };
        var command = new Command(
            "restore", "Put a backup where a silo finds it.") { backup, target, replace, without, json };
        command.SetAction((parsed, _) => Guarded(async () =>
        {
            var (folder, region) = Source(parsed.GetRequiredValue(target));
            var from = BackupFolder.Find(Path.GetFullPath(parsed.GetRequiredValue(backup)), region);
            using var owner = new RestoredOwner(folder.Path, from);
            var restored = await new RegionRestore(Codec(), time).Run(
                from, folder, region, parsed.GetValue(replace), parsed.GetValue(without), stop);
            await Tell(
                parsed.GetValue(json), restored, BackupJson.Default.RestoreResult, BackupWords.Of(from, restored));
            return Done;
        }));
        return command;
    }

    private static StoredMachineCodec Codec() =>
        new(new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer>());

    /// <summary>A region file says whose the data must be.</summary>
    private static (RegionFolder Folder, string? Region) Source(string path)
    {
        if (!File.Exists(path)) return (new RegionFolder(Path.GetFullPath(path)), null);
        var configuration = RegionConfigurationFile.Read(path);
        if (configuration.Store.Postgres is not null)
        {
            throw new InvalidOperationException(
                $"The rows of region {configuration.Region} are in a {configuration.StorePlace}. "
                + $"Save them with pg_dump, and after that copy '{configuration.DataFolder}'.");
        }

        return (configuration.Folder, configuration.Region);
    }

    private async Task Tell<T>(bool json, T result, JsonTypeInfo<T> type, string words) =>
        await output.WriteLineAsync(json ? JsonSerializer.Serialize(result, type) : words);

    private async Task<int> Guarded(Func<Task<int>> work)
    {
        try
        {
            return await work();
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return Interrupted;
        }
        catch (Exception e) when (
            e is InvalidDataException or InvalidOperationException or StoreUnavailableException
                or IOException or UnauthorizedAccessException)
        {
            foreach (var line in e.Message.Split(Environment.NewLine)) await error.WriteLineAsync($"error: {line}");
            return e is InvalidDataException ? Usage : e is InvalidOperationException ? Refused : Failure;
        }
    }
}
