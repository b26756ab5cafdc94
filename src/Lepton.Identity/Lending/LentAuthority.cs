using System.Text.Json;

namespace Lepton.Identity;

/// <summary>A buddy's copy of the organisation's authority, in one file that all silos of the region read.</summary>
internal sealed class LentAuthority
{
    private readonly string _path;
    private readonly Lock _gate = new();
    private volatile Known? _known;

    /// <param name="folder">The identity folder of the region.</param>
    /// <exception cref="InvalidDataException">The file is damaged, or others can read it.</exception>
    public LentAuthority(string folder)
    {
        _path = Path.Combine(folder, "lent-authority.json");
        Refresh();
    }

    /// <summary>Null: the region has no copy. One that is dropped is not disposed, as it may still be in use.</summary>
    public Authority? Authority => _known?.Authority;

    public IReadOnlyList<Loan> Loans => _known?.Loans ?? [];

    /// <summary>Takes in what another silo of the region has written.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, or others can read it.</exception>
    public void Refresh()
    {
        lock (_gate)
        {
            var text = PrivateFile.Read(_path);
            if (text != _known?.Text) _known = text is null ? null : Read(text);
        }
    }

    public void Keep(Authority authority, IReadOnlyList<Loan> loans)
    {
        var copy = new LentText(loans, authority.Certificate.ExportCertificatePem(), authority.ExportKey());
        lock (_gate)
        {
            PrivateFile.Write(_path, JsonSerializer.Serialize(copy, LoanJson.Default.LentText));
            Refresh();
        }
    }

    public void Drop()
    {
        lock (_gate)
        {
            if (File.Exists(_path)) File.Delete(_path);
            _known = null;
        }
    }

    private Known Read(string text)
    {
        try
        {
            var copy = JsonSerializer.Deserialize(text, LoanJson.Default.LentText) ?? throw new JsonException();
            return new Known(text, Authority.Open(copy.Certificate, copy.Key), copy.Loans);
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidDataException)
        {
            throw new InvalidDataException(
                $"'{_path}', a buddy's copy of the authority, is damaged. Remove it: the region gets it again from "
                + "another one that has it.",
                wrong);
        }
    }

    private sealed record Known(string Text, Authority Authority, IReadOnlyList<Loan> Loans);
}
