using System.Security.Cryptography;
using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Running;

/// <summary>Gives the variables of <c>--env</c> their values, and stores the tokens among them as secrets.</summary>
internal static class RunVariables
{
    /// <param name="isToSubmit">False: nothing is stored, and the tokens are left out.</param>
    /// <exception cref="UsageException">A variable without a value is not set here.</exception>
    public static async Task<RunAsked> Resolve(CommandContext context, RunAsked asked, bool isToSubmit)
    {
        var values = new OrderedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in asked.Env.Select(typed => typed.Split('=', 2)))
        {
            var name = pair[0];
            values[name] = pair is [_, var value] ? value : context.Terminal.Environment(name) ?? throw NotSet(name);
        }

        List<string> plain = [], secrets = [];
        foreach (var (name, value) in values)
        {
            if (!Tokens.IsToken(name, value))
            {
                plain.Add($"{name}={value}");
                continue;
            }

            if (isToSubmit) secrets.Add($"{name}={await Store(context, name, value)}");
            context.Print.Note($"{name} {(isToSubmit ? "is" : "would be")} passed as a secret");
        }

        return asked with { Env = plain, Secrets = secrets };
    }

    /// <summary>Returns the name of the job secret.</summary>
    private static async Task<string> Store(CommandContext context, string variable, string value)
    {
        // The same token is stored once for any number of jobs. Teammates see the digest, but without the user's key
        // they cannot try guesses against it.
        var salt = Encoding.UTF8.GetBytes($"{context.Token} {variable}");
        var digest = Rfc2898DeriveBytes.Pbkdf2(value, salt, 10_000, HashAlgorithmName.SHA256, 16);
        var secret = new NewSecret { Name = NewSecret.JobPrefix + Convert.ToHexStringLower(digest), Value = value };
        try
        {
            return (await context.Lepton.SetSecretAsync(secret, context.Cancel)).Name;
        }
        catch (LeptonException refused) when (refused.Code == ProblemCodes.BadParameter)
        {
            throw new UsageException(
                $"--env {variable} is a token, and the server does not take it as a job secret: {refused.Message}",
                $"That needs Lepton 0.7.0. Or use `lepton secret set NAME`, and --set run.secrets.{variable}=NAME.");
        }
    }

    private static UsageException NotSet(string name) => new(
        $"--env {name} takes the value from here, where no variable {name} is set.", $"Use `--env {name}=VALUE`.");
}
