using Lepton.Api;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;
using Lepton.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Regions.Tunnels;

/// <summary>Decides who may enter a task. A session can read the task's secrets, so no role crosses teams.</summary>
internal static class SessionGate
{
    /// <summary>Returns null where nobody signs in.</summary>
    public static ApiCaller? CallerOf(HttpContext http) => http.RequestServices.GetService<CallerSlot>()?.Caller;

    /// <summary>The route's rule has checked the role, and the caller can see the task.</summary>
    /// <exception cref="LeptonException">The caller may not enter the task.</exception>
    public static async Task Check(HttpContext http, TaskId task, string queue)
    {
        if (CallerOf(http) is not { } caller) return;
        if (caller.Role == ApiCaller.Machine)
        {
            // A region passes on callers whose key counts only there. It may do so for the tasks that it owns.
            var isOwner = http.Features.Get<MachineName>() is { } machine
                ? machine == new MachineName(MachineRole.Region, task.Owner.Value)
                : caller.Name == $"region-{task.Owner}";
            if (isOwner) return;
            throw LeptonException.Of(
                ProblemCodes.NotAllowed,
                $"{caller.Name} may not open a session in {task}, which region {task.Owner} owns.",
                "Use a key of the task's team. The key of a region's owner counts in that region only.");
        }

        var answer = await http.RequestServices.GetRequiredService<IRegionGateway>()
            .Ask(Address.Of(task.Job), new DescribeJob(task.Job), http.RequestAborted);
        if (answer is not JobDescription { Spec: { Tenant: var team } spec })
        {
            throw LeptonException.Of(
                ProblemCodes.RegionUnreachable, $"Region {task.Owner} does not say which team owns {task}.");
        }

        if (team.Value != caller.Team)
        {
            throw LeptonException.Of(
                ProblemCodes.NotAllowed,
                $"{task} belongs to team {team}, and '{caller.Name}' is of team {caller.Team}.",
                $"Only team {team} may enter its tasks. Use a key of that team.");
        }

        if (JobSecret.In(spec).FirstOrDefault(one => one.User != caller.Name) is ({ } variable, _, var user))
        {
            throw LeptonException.Of(
                ProblemCodes.NotAllowed,
                $"{task} has a token of {user} in {variable}, so only {user} may enter it.",
                "To share a task, give it a secret of the team in place of the token.");
        }

        var me = await caller.Lepton.WhoAmIAsync(http.RequestAborted);
        new Caller(team, caller.Name, []) { Queues = me.Queues ?? [] }.RequireQueue(queue);
    }
}
