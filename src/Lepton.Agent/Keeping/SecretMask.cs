namespace Lepton.Agent.Keeping;

/// <summary>Writes <c>***</c> for the secrets in what one task prints, however that is cut into chunks.</summary>
internal sealed class SecretMask
{
    private readonly SecretForm[] _forms;

    // The first two bytes decide for nearly every place of a log, so its cost does not grow with the secrets.
    private readonly ILookup<int, int> _formsByStart;
    private readonly bool[] _isStart = new bool[1 << 16];

    private byte[] _held = [];
    private bool[] _heldIsSecret = [];
    private bool _isInSecret;

    public SecretMask(IEnumerable<string> secrets)
    {
        _forms = [.. secrets.Distinct().SelectMany(SecretForm.Of)];
        _formsByStart = _forms.SelectMany((form, index) => form.Starts.Select(start => (start, index)))
            .ToLookup(one => one.start, one => one.index);
        foreach (var forms in _formsByStart) _isStart[forms.Key] = true;
    }

    /// <summary>What may be shown now. An end that may begin a secret is held back until more comes.</summary>
    /// <param name="isLast">Nothing more comes.</param>
    public ReadOnlySpan<byte> Take(ReadOnlySpan<byte> chunk, bool isLast = false)
    {
        byte[] text = [.. _held, .. chunk];
        var isSecret = new bool[text.Length];
        _heldIsSecret.CopyTo(isSecret, 0);
        var (until, ends) = (text.Length, new int[_forms.Length]);
        for (var at = NextStart(text, 0); at < text.Length; at = NextStart(text, at + 1))
        {
            var forms = at + 1 < text.Length
                ? _formsByStart[SecretForm.StartOf(text.AsSpan(at))]
                : Enumerable.Range(0, _forms.Length);
            foreach (var form in forms)
            {
                var length = at < ends[form] ? SecretForm.No : _forms[form].Match(text.AsSpan(at));
                if (length == SecretForm.No) continue;
                if (length != SecretForm.Unfinished) isSecret.AsSpan(at, length).Fill(true);
                else if (!isLast) until = Math.Min(until, at);
                ends[form] = length == SecretForm.Unfinished ? text.Length : at + length;
            }
        }

        (_held, _heldIsSecret) = (text[until..], isSecret[until..]);
        return Shown(text.AsSpan(0, until), isSecret.AsSpan(0, until));
    }

    /// <summary>The next place at which a form may begin. The last byte is always one.</summary>
    private int NextStart(byte[] text, int at)
    {
        var isStart = _isStart;
        while (at + 1 < text.Length && !isStart[SecretForm.StartOf(text.AsSpan(at, 2))]) at++;
        return at;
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
