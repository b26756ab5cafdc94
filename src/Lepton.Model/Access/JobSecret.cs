namespace Lepton.Model;

/// <summary>
/// A job secret holds a token that a user has passed with a job. Its name is <c>job:DIGEST:USER</c>, which no secret of
/// a team can have. Only that user's specs may name it, and it is removed when no job, schedule or service does.
/// </summary>
internal static class JobSecret
{
    /// <summary>Returns null for a secret of the team.</summary>
    public static string? UserOf(string name) => name.Split(':', 3) is ["job", _, var user] ? user : null;

    /// <summary>The job secrets that a spec names, by their variables.</summary>
    public static IEnumerable<(string Variable, string Name, string User)> In(JobSpec spec) =>
        from step in spec.Groups.OrEmpty()
        from task in step.Template.OfRoles()
        from secret in task.Secrets ?? Enumerable.Empty<KeyValuePair<string, string>>()
        let user = UserOf(secret.Value)
        where user is not null
        select (secret.Key, secret.Value, user);
}
