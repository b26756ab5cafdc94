using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Checks the document of a service, and fills in its defaults.</summary>
internal static class ServiceOf
{
    /// <summary>The label by which the replicas of a service find each other, and people find them.</summary>
    public const string Label = "lepton.dev/service";

    /// <summary>It lies above the default of jobs, so that batch work gives way.</summary>
    public const int Priority = 80;

    private const int LongestName = 40;
    private const int CanaryRequests = 20;

    private static readonly TimeSpan s_readyWithin = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan s_runsAlone = TimeSpan.FromHours(1);

    public static void Check(JobDocument document, SplitScope scope)
    {
        var (name, rules) = (document.Name, RulesOf(document));
        if (name.Length > LongestName || name.StartsWith('-') || name.EndsWith('-') || name.Contains("--"))
        {
            scope.Add(
                SpecPath.Root.Field("name"),
                "is part of the service's host name.",
                $"Use at most {LongestName} characters, with single hyphens between them.");
        }

        if (rules.Access == ServiceAccess.Anybody && document.Paths is null)
        {
            scope.Add(
                SpecPath.Root.Field("access"),
                "anybody would open every path, also any that controls the program.",
                "List those that callers need, as in paths: [/v1/chat/completions].");
        }

        if (rules.Max < rules.Min) Add("replicas", "max", $"is less than min, {rules.Min}.", "Raise it.");
        if (rules.FleetMax < rules.Min) Add("replicas", "fleetMax", $"is less than min, {rules.Min}.", "Raise it.");
        if (rules.Target > rules.Limit)
        {
            Add("replicas", "target", $"is more than requests.limit, {rules.Limit}.", "Lower it, or raise the limit.");
        }

        if (rules is { HedgeAfter: not null, IsIdempotent: false })
        {
            Add("requests", "hedgeAfter", "sends a request twice.", "Add idempotent: true if that is safe.");
        }

        if (rules.Callers is { TokensPerMinute: not null, Models: [] })
        {
            Add("rateLimit", "tokens", "applies only to a service with models.", "Add models: [NAME].");
        }

        if (rules.HedgeAfter >= rules.Deadline)
        {
            Add("requests", "hedgeAfter", "does not lie before the deadline.", "Shorten it.");
        }

        if (document.Ready is { Path: null } and not { Headers: null, Body: null })
        {
            Add("ready", document.Ready.Body is null ? "headers" : "body", "needs ready.path.", "Add it.");
        }

        if (rules.AffinityHeader?.ToUpperInvariant() is "AUTHORIZATION" or "X-API-KEY" or "COOKIE")
        {
            Add("requests", "affinity", "names a header that the proxy removes.", "Use one such as X-Session-Id.");
        }

        if (rules.Canary is { Percent: 0, PromoteAfter: not null, MinRequests: > 0 })
        {
            Add("update", "canary", "gets no requests to be judged by.", "Raise percent, or remove promoteAfter.");
        }

        if (document.Update?.Canary is { MinRequests: not null, PromoteAfter: null })
        {
            Add("update", "canary", "has minRequests without promoteAfter.", "Add promoteAfter.");
        }

        void Add(string map, string field, string message, string hint) =>
            scope.Add(SpecPath.Root.Field(map).Field(field), message, hint);
    }

    /// <summary>Makes the spec of one replica, with the rules of its service.</summary>
    public static JobSpec Spec(JobSpec spec, JobDocument document)
    {
        var (group, template) = (spec.Groups[0], spec.Groups[0].Template);
        var own = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal).Add(Label, spec.Name);
        var hasOwnRules = template.IsGang || !template.Affinity.IsEmpty || !template.AntiAffinity.IsEmpty;
        template = template with
        {
            Replica = new ReplicaSpec(spec.Name, document.Ready?.Path, document.Ready?.Within ?? s_readyWithin)
            {
                ReadyHeaders = document.Ready?.Headers?.ToImmutableSortedDictionary(
                    header => header.Name, header => header.Value, StringComparer.Ordinal),
                ReadyBody =
                    document.Ready?.Body is ['"', ..] text ? (string?)JsonNode.Parse(text) : document.Ready?.Body,
                FailAfter = document.Ready?.FailAfter,
            },
            Preemptible = false,
            Retry = RetryPolicy.Default with { Max = 0, On = [] },
            Disconnect = new DisconnectPolicy(DisconnectAction.Run, document.Disconnect?.For ?? s_runsAlone),
            Labels = template.Labels.SetItems(own),
            AntiAffinity = hasOwnRules ? template.AntiAffinity : [new NearRule(DomainLevel.Node, own, Preferred: true)],
        };
        return spec with
        {
            Groups = [group with { Template = template with { WorkingFiles = null } }],
            Labels = spec.Labels.SetItems(own),
            Priority = document.Priority ?? Priority,
            Notify = default,
            Service = RulesOf(document),
            RevisionText = RevisionText(document),
        };
    }

    /// <summary>Returns the canonical text of what makes a revision. Equal texts need no restart.</summary>
    private static string RevisionText(JobDocument document)
    {
        var placement = document.Placement is { } given ? given with { Regions = null } : null;
        return SpecText.ToYaml(document with
        {
            Replicas = null,
            Requests = null,
            Models = null,
            Origins = null,
            Paths = null,
            RateLimit = null,
            MetricsPath = null,
            Update = null,
            Notify = null,
            Access = null,
            Placement = placement == new PlacementDocument() ? null : placement,
        });
    }

    private static ServiceRules RulesOf(JobDocument document)
    {
        var (usual, replicas, requests) = (new ServiceRules(), document.Replicas, document.Requests);
        var min = replicas?.Min ?? usual.Min;
        var target = replicas?.Target ?? Math.Min(usual.Target, requests?.Limit ?? usual.Target);
        var callers = new CallerRules
        {
            Models = [.. document.Models ?? []],
            Origins = [.. document.Origins ?? []],
            Paths = document.Paths is { } paths ? new NameList([.. paths]) : null,
            RequestsPerMinute = document.RateLimit?.Requests,
            TokensPerMinute = document.RateLimit?.Tokens,
            MetricsPath = document.MetricsPath,
        };
        return new ServiceRules
        {
            Callers = callers == new CallerRules() ? null : callers,
            Min = min,
            Max = replicas?.Max ?? Math.Max(replicas?.FleetMax ?? 1, min),
            FleetMax = replicas?.FleetMax,
            Target = target,
            ScaleDownAfter = replicas?.ScaleDownAfter ?? usual.ScaleDownAfter,
            Limit = requests?.Limit ?? 2 * target,
            Wait = requests?.Wait ?? usual.Wait,
            MaxWaiting = requests?.MaxWaiting ?? usual.MaxWaiting,
            Drain = requests?.Drain ?? usual.Drain,
            Route = requests?.Route ?? usual.Route,
            Deadline = requests?.Deadline,
            IsIdempotent = requests?.Idempotent ?? false,
            HedgeAfter = requests?.HedgeAfter,
            MaxBodyBytes = requests?.MaxBodyBytes ?? usual.MaxBodyBytes,
            Unavailable = document.Update?.Unavailable ?? usual.Unavailable,
            Steady = document.Update?.Steady ?? usual.Steady,
            Canary = document.Update?.Canary is { Percent: { } percent } canary
                ? new CanaryRules(percent, canary.PromoteAfter, canary.MinRequests ?? CanaryRequests)
                : null,
            Notify = document.Notify is { } webhooks ? new NameList([.. webhooks]) : null,
            AffinityHeader = requests?.Affinity?.Header,
            HasAffinityCookie = requests?.Affinity?.Cookie ?? false,
            Host = requests?.Host,
            Access = document.Access ?? usual.Access,
        };
    }
}
