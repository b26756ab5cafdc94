using System.Globalization;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Finds a task by its name in its job: <c>train/1</c>, or <c>train</c> for a group of one task.</summary>
internal static class TaskNames
{
    /// <summary>Of a task with copies, it gives the copy that counts, or the first until one does.</summary>
    /// <exception cref="LeptonException">The job has no such task.</exception>
    public static int IndexOf(string name, JobDescription job)
    {
        var roles = from step in job.Spec.Groups
                    from role in step.Template.Gang?.Roles ?? []
                    let first = step.First + role.Ranks.First
                    select step with { Name = job.Spec.NameOf(step, role), First = first, Count = role.Ranks.Count };
        var (words, groups) = (name.Split('/', 2), roles.Concat(job.Spec.Groups).ToList());
        if (groups.FirstOrDefault(group => group.Name == words[0]) is { } found)
        {
            var number = words.Length > 1 ? words[1] : found.Distinct == 1 ? "0" : null;
            var isNumber = int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var place);
            if (isNumber && place < found.Distinct)
            {
                var index = found.First + (place * (found.Count / found.Distinct));
                return found.Copies is null ? index : found.Counting(index, job.Accepted) ?? index;
            }
        }

        var known = groups.Take(10).Select(g => g.Distinct == 1 ? g.Name : $"{g.Name}/0 to {g.Name}/{g.Distinct - 1}");
        throw LeptonException.Of(
            ProblemCodes.NotFound,
            $"Job {job.Job} has no task '{name}'.",
            $"Write the task's index after the '/', or its name: {string.Join(", ", known)}.");
    }
}
