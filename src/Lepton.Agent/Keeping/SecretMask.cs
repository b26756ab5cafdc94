using System.Text;

namespace Lepton.Agent.Keeping;

/// <summary>Writes <c>***</c> for the secrets in what one task prints, however that is cut into chunks.</summary>
internal sealed class SecretMask(IEnumerable<string> secrets)
{
    /// <summary>Shorter texts stand in every log by chance.</summary>
    private const int ShortestBytes = 6;

    // Each line counts alone too: shells and loggers change what stands between the lines of a value.
    private readonly byte[][] _hidden =
    [
        .. secrets.SelectMany(secret => secret.Split('\n').Append(secret)).Select(text => text.Trim()).Distinct()
            .Select(Encoding.UTF8.GetBytes).Where(bytes => bytes.Length >= ShortestBytes),
    ];

    private byte[] _held = [];
    private bool[] _heldIsSecret = [];
    private bool _isInSecret;

    /// <summary>What may be shown now. An end that may begin a secret is held back until more comes.</summary>
    /// <param name="isLast">Nothing more comes.</param>
    public ReadOnlySpan<byte> Take(ReadOnlySpan<byte> chunk, bool isLast = false)
    {
        byte[] text = [.. _held, .. chunk];
        var isSecret = new bool[text.Length];
        _heldIsSecret.CopyTo(isSecret, 0);
        var until = text.Length;
        foreach (var secret in _hidden)
        {
            var at = 0;
            while (text.AsSpan(at).IndexOf(secret) is >= 0 and var found)
            {
                isSecret.AsSpan(at + found, secret.Length).Fill(true);
                at += found + secret.Length;
            }

            if (!isLast) until = Math.Min(until, text.Length - Begun(text.AsSpan(at), secret));
        }

        (_held, _heldIsSecret) = (text[until..], isSecret[until..]);
        return Shown(text.AsSpan(0, until), isSecret.AsSpan(0, until));
    }

    /// <summary>How many bytes at the end of the text are the beginning of the secret.</summary>
    private static int Begun(ReadOnlySpan<byte> text, ReadOnlySpan<byte> secret)
    {
        var length = Math.Min(text.Length, secret.Length - 1);
        while (!text.EndsWith(secret[..length])) length--;
        return length;
    }

    private byte[] Shown(ReadOnlySpan<byte> text, ReadOnlySpan<bool> isSecret)
    {
        var shown = new List<byte>(text.Length);
        for (var at = 0; at < text.Length;)
        {
            var length = isSecret[at..].IndexOf(!isSecret[at]) is >= 0 and var change ? change : text.Length - at;
            if (!isSecret[at]) shown.AddRange(text.Slice(at, length));
            else if (!_isInSecret) shown.AddRange("***"u8);
            _isInSecret = isSecret[at];
            at += length;
        }

        return [.. shown];
    }
}
