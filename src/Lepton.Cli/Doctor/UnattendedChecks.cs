using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Names the schedules that fail, and the keys that are about to expire.</summary>
internal static class UnattendedChecks
{
    public static async Task<IEnumerable<Finding>> All(
        ILepton lepton, IReadOnlyList<ApiKeyDetail> keys, CancellationToken cancel) =>
    [
        .. from schedule in (await IfAllowed(() => lepton.ListSchedulesAsync(null, cancel)))?.Items ?? []
           where schedule.Failure is not null
           select Finding.Warn(
               "schedule",
               $"a job of {schedule.Team}/{schedule.Name} was {schedule.Failure}: {schedule.Message}",
               $"See: lepton schedule status {schedule.Name} --team {schedule.Team}"),
        .. from key in keys
           where key.Expiring == true
           select Finding.Warn(
               "key",
               $"{key.Name} of team {key.Team} is in use, and valid only until {key.ExpiresAt:u}",
               $"Give its user a new key: lepton key rotate {key.Name}. Then: lepton key revoke {key.Id}"),
    ];

    /// <summary>Only an admin may list keys, and only where callers sign in.</summary>
    public static async Task<T?> IfAllowed<T>(Func<Task<T>> ask)
        where T : class
    {
        try
        {
            return await ask();
        }
        catch (LeptonException refused) when (refused.Problem.Status < 500)
        {
            return null;
        }
    }
}
