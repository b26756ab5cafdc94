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
        using var member = new ConvertedTask(Spec, variables);
        return member.Output();
    }
}
