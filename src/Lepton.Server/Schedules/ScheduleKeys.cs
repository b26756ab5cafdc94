using Lepton.Model;

namespace Lepton.Server;

/// <summary>Ties a schedule to the API keys of the user who has submitted its spec.</summary>
/// <param name="book">Null: the region has no sign-in.</param>
internal sealed class ScheduleKeys(SignedIn? signedIn, KeyBook? book, TimeProvider time)
{
    /// <summary>Returns the spec as the caller's.</summary>
    public JobSpec Sign(JobSpec spec)
    {
        var key = signedIn?.Key;
        var hasKey = key is not null && (key.Of is not null || book?.Made?.Any(one => one.Id == key.Id) == true);
        return spec with { Schedule = spec.Schedule! with { KeyName = hasKey ? key!.Name : "" } };
    }

    /// <summary>Says why a schedule may submit no more jobs; null: it may.</summary>
    /// <exception cref="LeptonException">The region has not read the keys yet.</exception>
    public async Task<string?> Lapsed(JobSpec spec, CancellationToken cancel)
    {
        if (book is null || (spec.Schedule!.KeyName ?? spec.User) is not { Length: > 0 } user) return null;
        await book.Read(cancel);
        var keys = (book.Made ?? throw KeyBook.NotRead()).Where(key => key.Name == user).ToList();

        // A schedule of 0.6.0 does not say whether its user had a key, or came from an identity provider.
        if ((spec.Schedule.KeyName is null && keys is []) || keys.Exists(MaySubmit)) return null;
        return $"{user} has no valid key left, so the schedule is paused. "
            + $"To take it over: lepton schedule resume {spec.Name}";

        bool MaySubmit(ApiKey key) => key.IsGood(time.GetUtcNow()) && key.Service is null
            && key.Role >= (key.Team == spec.Tenant ? AccessRole.Submitter : AccessRole.Operator);
    }
}
