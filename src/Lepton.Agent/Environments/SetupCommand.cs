using System.Globalization;
using Lepton.Model;

namespace Lepton.Agent.Environments;

/// <summary>Wraps a task's command so that it runs in its environment, which is built first if it is missing.</summary>
internal static class SetupCommand
{
    /// <summary>Assumed where the driver is not known. Builds for 12.9 run on each driver of CUDA 12 or 13.</summary>
    private const string DefaultCuda = "12.9";

    private static readonly string s_enter = Script("enter.sh"), s_build = Script("uv-pip.sh") + Script("build.sh");

    /// <summary>A build reaches package indexes as the machine does.</summary>
    private static readonly string[] s_network =
    [
        "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "http_proxy", "https_proxy", "no_proxy", "SSL_CERT_FILE",
        "SSL_CERT_DIR", "REQUESTS_CA_BUNDLE",
    ];

    /// <param name="hasOwnHome">The task has the home folder of the agent's user, with the caches of its tools.</param>
    /// <param name="cuda">The CUDA version of the node's driver; null: it is not known.</param>
    public static List<string> Wrap(
        RunSpec run,
        List<string> command,
        HeldEnvironment held,
        bool hasOwnHome,
        string? cuda,
        IDictionary<string, string> variables)
    {
        var setup = run.Template.Setup!;
        variables["LEPTON_ENV_HOME"] = held.Home;
        variables["LEPTON_ENV_DIR"] = Path.Combine(held.Home, "env");
        variables["LEPTON_SETUP_TASK_VARIABLES"] =
            string.Join(' ', run.Template.Env.Keys.Concat(run.Template.Secrets?.Keys ?? []));
        if (setup.HasSourceFolder)
        {
            var project = Path.Combine(variables["LEPTON_FILES_DIR"], Path.GetDirectoryName(setup.File) ?? "");
            variables.TryAdd("PYTHONPATH", Path.Combine(project, "src"));
        }

        if (!held.WasReady) AddBuild(run.Template, hasOwnHome, cuda, variables);
        return Enter(run.IsSetupOnly ? [] : command);
    }

    /// <summary>The command needs the variables that <see cref="Wrap"/> has added.</summary>
    public static List<string> Enter(IEnumerable<string> command) => ["/bin/sh", "-c", s_enter, "sh", .. command];

    private static void AddBuild(
        TaskTemplate template, bool hasOwnHome, string? cuda, IDictionary<string, string> variables)
    {
        var setup = template.Setup!;
        variables["LEPTON_SETUP_BUILD"] = s_build;
        variables["LEPTON_SETUP_KIND"] = setup.Kind.ToString();
        variables["LEPTON_SETUP_SECONDS"] = setup.TimeLimit.TotalSeconds.ToString("0", CultureInfo.InvariantCulture);
        variables["LEPTON_SETUP_FILE"] = setup.File ?? "";
        variables["LEPTON_SETUP_SCRIPT"] = setup.Script ?? "";
        variables["LEPTON_SETUP_PIPEFAIL"] = setup.ChecksPipes ? "yes" : "";
        variables["LEPTON_SETUP_PYTHON"] = setup.Python ?? "";
        variables["LEPTON_SETUP_EXTRAS"] = string.Join(' ', setup.Extras.OrEmpty());
        variables["LEPTON_SETUP_CUDA"] = setup.NeedsCuda ? cuda ?? DefaultCuda : "";
        variables["LEPTON_SETUP_PIP"] = setup.UsesPip ? "yes" : "";
        variables["LEPTON_SETUP_OWN_CACHES"] = hasOwnHome ? "" : "yes";

        // An image has no certificate files of this machine.
        foreach (var name in s_network.Where(name => template.Image is null || IsProxy(name)))
        {
            if (Environment.GetEnvironmentVariable(name) is { Length: > 0 } value) variables.TryAdd(name, value);
        }
    }

    private static bool IsProxy(string name) => name.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase);

    private static string Script(string name)
    {
        using var resource = typeof(SetupCommand).Assembly.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"The script {name} is missing in the assembly.");
        using var reader = new StreamReader(resource);
        return reader.ReadToEnd();
    }
}
