using System.CommandLine;
using Lepton.Cli.Settings;
using Lepton.Identity;
using Lepton.Linux;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton authority export|import</c>: copies the certificate authority to another region.</summary>
internal static class AuthorityCommand
{
    private const string PassphraseHint = "Type a passphrase, or pipe it in.";
    private const int LargestFile = 64 << 10;

    public static Command Create(Runner runner) =>
        new("authority", "Export the organisation's certificate authority, or import it into a region.")
        {
            Of(runner, "export", "Write the authority to a file, encrypted with a passphrase.", Export),
            Of(runner, "import", "Let this region renew, invite and remove regions. It may be running.", Import),
        };

    private static Command Of(
        Runner runner, string name, string description, Func<CommandContext, string, string, string> run)
    {
        var file = new Argument<string>("file") { Description = "The exported authority.", HelpName = "FILE" };
        var data = new Option<string>("--data")
        {
            Description = "dataFolder of a region on this machine.",
            HelpName = "DIR",
            Required = true,
        };
        var command = new Command(name, description) { file, data };
        runner.Bind(command, (parsed, context) =>
        {
            Fleets.LinuxOnly.Require();
            context.RefuseOutput($"{name} writes a sentence");
            try
            {
                var folder = Path.Combine(Path.GetFullPath(parsed.GetRequiredValue(data)), "identity");
                context.Print.Line(run(context, folder, Path.GetFullPath(parsed.GetRequiredValue(file))));
                return Task.FromResult(ExitCodes.Done);
            }
            catch (InvalidDataException wrong)
            {
                throw new UsageException(wrong.Message, "Nothing was changed.");
            }
            catch (Exception denied) when (denied is IOException or UnauthorizedAccessException)
            {
                throw new UsageException(denied.Message, "Check the paths, and run it as the user of the silo.");
            }
        });
        return command;
    }

    private static string Export(CommandContext context, string folder, string file)
    {
        if (Path.Exists(file)) throw new UsageException($"'{file}' exists.", "Name another file.");
        Identity.PrivateFile.Write(file, AuthorityTransfer.Export(folder, () => NewPassphrase(context)));
        return $"The authority is in {file}. Keep the file and its passphrase apart.";
    }

    private static string Import(CommandContext context, string folder, string file)
    {
        if (FileCalls.StateOf(Path.Combine(folder, "papers.json")) is { } papers && papers.Owner != FileRights.User)
        {
            throw new UsageException(
                $"'{folder}' belongs to another user, whose silo could not read the key.",
                "Use `sudo -u` with that user.");
        }

        var text = new FileInfo(file).Length > LargestFile ? "" : File.ReadAllText(file);
        var region = AuthorityTransfer.Import(folder, text, () => KeyInput.Read(context, "Passphrase", PassphraseHint));
        return $"{region} holds the organisation's authority now.";
    }

    private static string NewPassphrase(CommandContext context)
    {
        var first = KeyInput.Read(context, "Passphrase", PassphraseHint);
        return !context.Terminal.IsInputTerminal || KeyInput.Read(context, "Once more", PassphraseHint) == first
            ? first
            : throw new UsageException("The passphrases differ.", "Nothing was written.");
    }
}
