using System.Diagnostics;
using System.Text;

namespace Lepton.Specs.Tests;

/// <summary>A converted file whose spec the reader has accepted.</summary>
internal sealed class Converted
{
    public Converted(string text)
    {
        var conversion = SpecConverter.Convert(Encoding.UTF8.GetBytes(text), "file");
        Assert.Empty(conversion.Errors);
        (Yaml, Notes) = (conversion.Yaml!, conversion.Notes);
        Spec = Texts.Document(Yaml, Texts.InFolder);
    }

    public string Yaml { get; }

    public JobDocument Spec { get; }

    public IReadOnlyList<ConversionNote> Notes { get; }

    /// <summary>The line and the subject of all that is not carried over.</summary>
    public IEnumerable<string> Dropped => Notes.Where(n => n.IsDropped).Select(n => $"{n.Line} {n.Subject}");

    public string? Variable(string name) => Spec.Run!.Env?.FirstOrDefault(entry => entry.Name == name)?.Value;

    /// <summary>What the script prints with these variables of Lepton.</summary>
    public string Run(params (string Name, string Value)[] variables)
    {
        var start = new ProcessStartInfo("bash", ["-ec", Spec.Run!.Script!]) { RedirectStandardOutput = true };
        foreach (var entry in Spec.Run.Env ?? []) start.Environment[entry.Name] = entry.Value;
        foreach (var (name, value) in variables) start.Environment[name] = value;
        using var shell = Process.Start(start)!;
        var output = shell.StandardOutput.ReadToEnd();
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
        return output.TrimEnd();
    }
}
