using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Decides whether a job gets a copy in a second region, and brings there what its rows will name.</summary>
internal sealed class BuddyChoice(RegionDirectory directory, TimeProvider time, MachineAsker asker, FleetPicture fleet)
{
    /// <summary>
    /// A fleet that has just started elects its coordinator, and names its first buddies, within this time.
    /// </summary>
    private static readonly TimeSpan s_firstBuddy = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_longestCopy = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The spec as its regions must know it: one that cannot follow the holder gets none of its tasks.
    /// </summary>
    public static JobSpec Marked(JobSpec spec) =>
        spec with { Groups = [.. spec.Groups.Select(g => g with { Template = g.Template with { HasBuddy = true } })] };

    /// <summary>Whether the job gets a copy, and what its submitter should know of that.</summary>
    /// <exception cref="LeptonException">The job asks for a copy, and cannot have one.</exception>
    public async Task<(bool HasBuddy, string? Note)> Of(JobSpec spec, RegionId owner, CancellationToken cancel)
    {
        if (spec.WantsBuddy == false) return (false, null);
        var answers = await fleet.OfLately(cancel);
        var (own, holding) = (answers.FirstOrDefault(a => a.Region == owner), (await asker.Holdings()).Of(owner));
        var buddies = (own?.View?.Summary.Buddies ?? holding?.Buddies ?? own?.Last?.Buddies ?? []).OrEmpty();
        if (buddies.IsEmpty && spec.WantsBuddy is null) return (false, null);
        if (WhyNot(spec, owner, buddies) is not var (why, hint)) return (true, null);
        return spec.WantsBuddy is null
            ? (false, $"the job is kept in {owner} only, because {why}.")
            : throw LeptonException.Of(
                ProblemCodes.InvalidSpec,
                $"durability: buddy cannot be kept, because {why}.", $"{hint}, or say durability: region.");
    }

    /// <summary>
    /// The id under which a key is submitted. A key has a plain id and a buddy id, and at most one of them is a job.
    /// </summary>
    public async Task<JobId> IdOf(JobId plain, bool hasBuddy, bool hasKey, CancellationToken cancel)
    {
        var buddy = plain.AsBuddy();
        if (!hasKey) return hasBuddy ? buddy : plain;
        var holding = (await asker.Holdings()).Of(plain.Owner);

        // A stand-in has accepted jobs without holding their plain ids.
        if (!hasBuddy) return holding is not null && await asker.KnowsJob(buddy, cancel) ? buddy : plain;
        try
        {
            await asker.Ask<Ack>(Address.Of(plain), new HoldKey(plain, buddy), cancel);
            return buddy;
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.Conflict)
        {
            return plain;
        }
        catch (LeptonException e) when (ProblemCodes.IsTransient(e.Code)
            && holding?.Holder != plain.Owner && holding is not null)
        {
            return buddy;
        }
    }

    /// <summary>
    /// Has the files and secrets of a buddy job at its buddy. The result is a note for the submitter.
    /// </summary>
    /// <exception cref="LeptonException">A file may not be there, or the holder does not answer.</exception>
    public async Task<string?> Prepare(SubmitJob submit, CancellationToken cancel)
    {
        var home = submit.Job.Owner;
        var holding = await FirstHolding(home, cancel);
        if (BuddyFiles.Of(submit) is { IsEmpty: false } files) await Copy(home, files, cancel);
        if (holding?.Buddy is not { } buddy)
        {
            return $"the buddy jobs of {home} are in one region only now. They are copied as soon as a buddy answers.";
        }

        if (submit.Spec.Templates().Any(task => task.Secrets is { Count: > 0 }))
        {
            var known = await asker.Ask<SecretsKnown>(Address.Vault(directory.Self), new AskSecrets(0), cancel);
            var share = new ShareSecrets(known.Secrets, known.Readers) { IsHearsay = true };
            foreach (var region in new[] { holding.Holder, buddy }.Where(region => region != directory.Self))
            {
                await asker.Ask<Ack>(Address.Vault(region), share, cancel);
            }
        }

        return null;
    }

    private async Task<Holding?> FirstHolding(RegionId home, CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var holding = (await asker.Holdings()).Of(home);
            if (holding?.Epoch.Value > 1 || time.GetElapsedTime(began) > s_firstBuddy) return holding;
            await Task.Delay(s_pause, time, cancel);
        }
    }

    /// <summary>A large folder takes longer than one call may. The copy goes on meanwhile.</summary>
    private async Task Copy(RegionId home, ImmutableArray<ArtifactRef> files, CancellationToken cancel)
    {
        var (began, mirror) = (time.GetTimestamp(), BuddyRoutes.Mirror(home, home));
        while (time.GetElapsedTime(began) < s_longestCopy)
        {
            if (await asker.Try<Reply>(mirror, new KeepFiles(files), cancel) is not (Unanswered or Busy)) return;
            var holder = BuddyRoutes.Mirror((await asker.Holdings()).HolderOf(home), home);
            await asker.Ask<MirrorView>(holder, new DescribeMirror(), cancel);
            await Task.Delay(s_pause, time, cancel);
        }
    }

    private (string Why, string Hint)? WhyNot(JobSpec spec, RegionId owner, ImmutableArray<RegionId> buddies)
    {
        if (buddies.IsEmpty) return ($"region {owner} has no buddies", $"Add buddies to the region file of {owner}");
        if (!buddies.Intersect(directory.RegionIds()).Any())
        {
            return ($"no buddy of {owner} is in the fleet", $"Invite {buddies[0]}, or name another one");
        }

        if (directory.All.Count() < RegionSettings.VotersForBuddies)
        {
            return ("a fleet of two has no majority without either region", "Add a third region or a witness");
        }

        if (spec.Residency is { } residency && buddies.Where(b => !residency.Allows(b)).ToList() is [var outside, ..])
        {
            return ($"it may be in {residency}, and {outside} is a buddy of {owner}", "Widen placement.residency");
        }

        var inputs = spec.Groups.SelectMany(group => group.Inputs.OrEmpty().Append(group.Template.Files));
        var unstored = inputs.OfType<InputRef>().Where(input => ObjectUri.Parse(input.Uri) is null);
        if (unstored.FirstOrDefault(input => DataUri.Parse(input.Uri).Sha256 is null) is { } file)
        {
            return ($"{file.Uri} lies on the machines of one region", "Upload it as an artifact");
        }

        return null;
    }
}
