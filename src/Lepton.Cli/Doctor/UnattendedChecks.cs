using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Names the schedules that fail, and the keys that are about to expire.</summary>
internal static class UnattendedChecks
{
    public static async Task<IEnumerable<Finding>> All(ILepton lepton, CancellationToken cancel) =>
    [
        .. from schedule in await IfListed(() => lepton.ListSchedulesAsync(null, cancel))
           where schedule.Failure is not null
           select Finding.Warn(
               "schedule",
               $"a job of {schedule.Team}/{schedule.Name} was {schedule.Failure}: {schedule.Message}",
               $"See: lepton schedule status {schedule.Name} --team {schedule.Team}"),
        .. from key in await IfListed(() => lepton.ListKeysAsync(cancel))
           where key.Expiring == true
           select Finding.Warn(
               "key",
               $"{key.Name} of team {key.Team} is in use, and valid only until {key.ExpiresAt:u}",
               $"Give its user a new key, and then: lepton key revoke {key.Id}"),
    ];

    /// <summary>Only an admin may list keys, and only where callers sign in.</summary>
    private static async Task<IReadOnlyList<T>> IfListed<T>(Func<Task<Page<T>>> list)
    {
        try
        {
            return (await list()).Items;
        }
        catch (Exception refused) when (refused is LeptonException { Problem.Status: < 500 } or NotSupportedException)
        {
            return [];
        }
    }
}
