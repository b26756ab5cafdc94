using System.Collections.Frozen;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Guarding;

/// <summary>Which role each route needs, where callers sign in. A route that does not stand here is open to nobody.</summary>
/// <remarks>
/// A role may do what those before it may. Whose work a caller sees is not decided here but by the server that is asked in
/// its name: to a viewer or submitter, only the work of its own team exists.
/// </remarks>
internal static class RouteRules
{
    /// <summary>Open to whoever asks: it tells nothing of the fleet.</summary>
    public const string Anyone = "anyone";

    /// <summary>Machines, and whoever submits files with a job.</summary>
    private const string Sender = "sender";

    private const string Table = """
        GET     healthz                                             anyone
        GET     readyz                                              anyone
        GET     openapi/{documentName}.json                         anyone
        GET     sign-in                                             anyone
        POST    sign-in                                             anyone
        GET     sign-in/issuer                                      anyone
        GET     sign-in/team                                        anyone
        POST    sign-out                                            anyone
        POST    api/v1/sign-ins                                     anyone
        POST    api/v1/sign-ins/{id}                                anyone
        GET     sign-in/approve                                     viewer
        POST    sign-in/approve                                     viewer

        GET     api/v1/me                                           viewer
        DELETE  api/v1/me                                           viewer
        GET     api/v1/version                                      viewer
        GET     api/v1/schema/{kind}                                viewer
        GET     api/v1/regions                                      viewer
        GET     api/v1/regions/{region}                             viewer
        GET     api/v1/holdings                                     viewer
        GET     api/v1/nodes                                        viewer
        GET     api/v1/devices                                      viewer
        GET     api/v1/silos                                        viewer
        GET     api/v1/events                                       viewer
        GET     api/v1/job-events                                   viewer
        GET     api/v1/watch                                        viewer
        GET     api/v1/timeline                                     viewer
        GET     api/v1/datasets                                     viewer
        GET     api/v1/storage                                      viewer
        GET     api/v1/history                                      viewer
        GET     api/v1/cost                                         viewer
        GET     api/v1/feedback                                     viewer
        GET     api/v1/compare                                      viewer
        GET     metrics                                             viewer
        GET     api/v1/queues                                       viewer
        GET     api/v1/queues/totals                                viewer
        GET     api/v1/pools                                        viewer
        GET     api/v1/rebalancing                                  viewer

        GET     api/v1/jobs                                         viewer
        GET     api/v1/jobs/{id}                                    viewer
        GET     api/v1/jobs/{id}/ends                               viewer
        GET     api/v1/jobs/{id}/goodput                            viewer
        GET     api/v1/jobs/{id}/map                                viewer
        GET     api/v1/jobs/{id}/map/{first:int}                    viewer
        GET     api/v1/jobs/{id}/progress                           viewer
        GET     api/v1/tasks                                        viewer
        GET     api/v1/tasks/{job}/{index:int}                      viewer
        GET     api/v1/tasks/{id}                                   viewer
        GET     api/v1/tasks/{job}/{index:int}/attempts             viewer
        GET     api/v1/tasks/{id}/attempts                          viewer
        GET     api/v1/tasks/{job}/{index:int}/explain              viewer
        GET     api/v1/tasks/{id}/explain                           viewer
        GET     api/v1/tasks/{job}/{index:int}/logs                 viewer
        GET     api/v1/tasks/{id}/logs                              viewer
        GET     api/v1/tasks/{job}/{index:int}/metrics              viewer
        GET     api/v1/tasks/{id}/metrics                           viewer
        GET     api/v1/tasks/{job}/{index:int}/outputs/{**name}     viewer
        GET     api/v1/tasks/{id}/outputs/{**name}                  viewer
        GET     api/v1/tasks/{job}/{index:int}/checkpoints          viewer
        GET     api/v1/tasks/{id}/checkpoints                       viewer
        GET     api/v1/tasks/{job}/{index:int}/checkpoints/{checkpoint}/{**name} viewer
        GET     api/v1/tasks/{id}/checkpoints/{checkpoint}/{**name} viewer
        POST    api/v1/tasks:validate                               viewer
        GET     api/v1/secrets                                      viewer
        GET     api/v1/services                                     viewer
        GET     api/v1/services/{name}                              viewer
        GET     api/v1/schedules                                    viewer
        GET     api/v1/schedules/{name}                             viewer
        GET     sign-in/service                                     viewer

        POST    api/v1/tasks                                        submitter
        POST    api/v1/jobs/{id}:retry                              submitter
        POST    api/v1/jobs/{id}:update                             submitter
        POST    api/v1/jobs/{id}:hold                               submitter
        POST    api/v1/jobs/{id}:release                            submitter
        POST    api/v1/jobs:delete                                  submitter
        PUT     api/v1/jobs/{id}/keep                               submitter
        DELETE  api/v1/jobs/{id}/keep                               submitter
        POST    api/v1/secrets                                      submitter
        DELETE  api/v1/secrets/{name}                               submitter
        POST    api/v1/services                                     submitter
        POST    api/v1/services/{name}:scale                        submitter
        POST    api/v1/services/{name}:restart                      submitter
        POST    api/v1/services/{name}:promote                      submitter
        POST    api/v1/services/{name}:stop                         submitter
        POST    api/v1/services/{name}:start                        submitter
        POST    api/v1/services/{name}:rollback                     submitter
        DELETE  api/v1/services/{name}                              submitter
        POST    api/v1/datasets/copies                              submitter
        POST    api/v1/schedules                                    submitter
        POST    api/v1/schedules/{name}:pause                       submitter
        POST    api/v1/schedules/{name}:resume                      submitter
        POST    api/v1/schedules/{name}:run                         submitter
        DELETE  api/v1/schedules/{name}                             submitter
        DELETE  api/v1/jobs/{id}                                    submitter
        DELETE  api/v1/tasks/{job}/{index:int}                      submitter
        DELETE  api/v1/tasks/{id}                                   submitter
        POST    api/v1/tasks/{job}/{index:int}:move                 submitter
        POST    api/v1/tasks/{id}:move                              submitter
        GET     api/v1/tasks/{job}/{index:int}/exec                 submitter
        GET     api/v1/tasks/{job}/{index:int}/ports/{port:int}     submitter

        POST    api/v1/nodes/{region}/{name}:cordon                 operator
        POST    api/v1/nodes/{region}/{name}:drain                  operator
        POST    api/v1/nodes/{region}/{name}:resume                 operator
        POST    api/v1/nodes/{region}/{name}:repair                 operator
        GET     api/v1/nodes/{region}/{name}/repair                 operator
        POST    api/v1/rebalancing:run                              operator
        GET     api/v1/settings                                     operator
        GET     api/v1/regions/{region}/settings                    operator
        POST    api/v1/settings:diff                                operator
        GET     api/v1/plans                                        operator
        GET     api/v1/plans/{number}                               operator
        GET     api/v1/plans/{number}/inputs                        operator
        POST    api/v1/plans/{number}:apply                         operator
        POST    api/v1/plans/{number}:reject                        operator
        POST    api/v1/plans/{number}:rollback                      operator
        GET     api/v1/grains/{kind}/{**key}                        operator

        GET     api/v1/keys                                         admin
        POST    api/v1/keys                                         admin
        DELETE  api/v1/keys/{key}                                   admin
        GET     api/v1/audit                                        admin

        POST    api/v1/invitations                                  admin
        POST    api/v1/settings:apply                               admin
        POST    api/v1/regions:apply                                admin
        POST    api/v1/queues/{name}:hold                           admin
        POST    api/v1/queues/{name}:close                          admin
        POST    api/v1/queues/{name}:open                           admin
        POST    api/v1/regions/{region}:evacuate                    admin
        POST    api/v1/regions/{region}:resume                      admin
        POST    api/v1/regions/{region}:takeover                    admin
        DELETE  api/v1/nodes/{region}/{name}                        admin
        DELETE  api/v1/regions/{region}                             admin
        DELETE  api/v1/clusters/{name}                              admin
        GET     machines/authority                                  anyone
        GET     machines/removed                                    machine
        GET     machines/release/{ticket}/{file}                    anyone
        POST    machines/release/{ticket}/failure                   anyone
        POST    machines/join                                       anyone
        POST    machines/renew                                      machine
        POST    machines/loan                                       machine
        POST    machines/messages                                   machine
        GET     machines/tunnel                                     machine
        GET     machines/fleet                                      machine
        POST    machines/cluster/admit                              machine
        POST    machines/cluster/report                             machine

        HEAD    data/artifacts/{sha256}                             sender
        PUT     data/artifacts/{sha256}                             sender
        GET     data/artifacts/{sha256}                             machine
        POST    data/artifacts                                      machine
        POST    data/uploads                                        machine
        POST    data/uploads/{id}                                   machine
        DELETE  data/uploads/{id}                                   machine
        POST    data/uploads/{id}/parts                             machine
        POST    data/uploads/{id}/ranges                            machine
        POST    data/teams/{team}/artifacts                         machine
        POST    data/teams/{team}/inputs                            machine
        POST    data/inputs/{job}/{index:int}/{attempt:int}         machine
        POST    data/inputs/{job}/{index:int}/{attempt:int}/copy    machine
        POST    data/gangs/{job}/{index:int}/{attempt:int}          machine
        POST    data/maps/{job}/{index:int}/{attempt:int}           machine
        GET     data/maps/{job}/{index:int}/{attempt:int}/results/{step} machine
        POST    data/held                                           machine
        HEAD    data/held/{node}/{sha256}                           machine
        GET     data/held/{node}/{sha256}                           machine
        GET     data/claims                                         machine
        POST    data/claims                                         machine
        POST    data/deleted                                        machine
        GET     data/secrets/{job}/{index:int}/{attempt:int}        machine
        GET     data/logs/{job}/{index:int}/{attempt:int}           machine
        POST    data/logs/{job}/{index:int}/{attempt:int}           machine
        GET     data/logs/{job}/{index:int}/{attempt:int}/extent    machine
        POST    data/logs/{job}/{index:int}/{attempt:int}/complete  machine
        GET     data/series/{job}/{index:int}/{attempt:int}         machine
        POST    data/series/{job}/{index:int}/{attempt:int}         machine
        GET     data/series/{job}/{index:int}/{attempt:int}/extent  machine
        POST    data/series/{job}/{index:int}/{attempt:int}/complete machine
        """;

    private static readonly FrozenDictionary<(string Method, string Pattern), string> s_rules = Table
        .Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Where(words => words.Length == 3)
        .ToFrozenDictionary(words => (words[0], words[1]), words => words[2]);

    /// <summary>What a request needs; null: nothing is said of it.</summary>
    public static string? Of(string method, Endpoint? endpoint)
    {
        if (endpoint is null) return null;
        if (endpoint.Metadata.GetMetadata<IAllowAnonymous>() is not null) return Anyone;
        if (endpoint is not RouteEndpoint { RoutePattern.RawText: { } text }) return null;
        var pattern = text.TrimStart('/');
        if (s_rules.TryGetValue((method, pattern), out var rule)) return rule;
        return HttpMethods.IsHead(method) ? s_rules.GetValueOrDefault((HttpMethods.Get, pattern)) : null;
    }

    /// <summary>Finds the rule for a path of the OpenAPI document, which has no route constraints.</summary>
    public static string? OfDescribed(string method, string path) => s_rules
        .Where(rule => rule.Key.Method == method)
        .FirstOrDefault(rule => $"/{rule.Key.Pattern.Replace(":int}", "}").Replace("{**", "{")}" == path)
        .Value;

    public static bool Allows(string needed, string role) => needed switch
    {
        Anyone => true,
        ApiCaller.Machine => role == ApiCaller.Machine,
        Sender => role == ApiCaller.Machine || IsAtLeast(role, AccessRoles.Submitter),
        _ => IsAtLeast(role == ApiCaller.Machine ? AccessRoles.Operator : role, needed),
    };

    /// <summary>The role in the words of whoever has to ask for it.</summary>
    public static string Words(string needed) => needed == Sender ? AccessRoles.Submitter : needed;

    private static bool IsAtLeast(string role, string needed) =>
        AccessRoles.All.IndexOf(needed) is var least and >= 0 && AccessRoles.All.IndexOf(role) >= least;
}
