using System.Text;

namespace Lepton.Specs.Tests;

/// <summary>A converted file whose spec the reader has accepted.</summary>
internal sealed class Converted
{
    public Converted(string text, params string[] arguments)
    {
        var conversion = SpecConverter.Convert(Encoding.UTF8.GetBytes(text), "file", arguments);
        Assert.Empty(conversion.Errors);
        (Yaml, Notes) = (conversion.Yaml!, conversion.Notes);
        Spec = Texts.Document(Yaml, Texts.InFolder);
    }

    public string Yaml { get; }

    public JobDocument Spec { get; }

    public IReadOnlyList<ConversionNote> Notes { get; }

    /// <summary>The line and the subject of all that is not carried over.</summary>
    public IEnumerable<string> Dropped => Notes.Where(n => n.IsDropped).Select(n => $"{n.Line} {n.Subject}");

    /// <summary>The line and the subject of all that can change the outcome.</summary>
    public IEnumerable<string> Serious => Notes.Where(n => n.ChangesOutcome).Select(n => $"{n.Line} {n.Subject}");

    /// <summary>The line and the message of the error for a file that gives no spec.</summary>
    public static string Refusal(string text)
    {
        var error = Assert.Single(SpecConverter.Convert(Encoding.UTF8.GetBytes(text), "file").Errors);
        return $"{error.Line} {error.Message}";
    }

    public string? Variable(string name) => Spec.Run!.Env?.FirstOrDefault(entry => entry.Name == name)?.Value;

    /// <summary>What the script prints with these variables of Lepton.</summary>
    public string Run(params (string Name, string Value)[] variables)
    {
        using var member = new ConvertedTask(Spec, variables);
        return member.Output();
    }
}
