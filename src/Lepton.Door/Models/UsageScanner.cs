namespace Lepton.Door;

/// <summary>
/// Finds the token counts in a JSON answer or an event stream as its bytes pass, in constant memory. It reads OpenAI's
/// and Anthropic's <c>usage</c>, and llama-server's <c>timings</c>. Counts are cumulative, so the last one wins.
/// </summary>
/// <remarks><c>Utf8JsonReader</c> would need each string whole, and one may be an image.</remarks>
internal sealed class UsageScanner(bool isStream)
{
    private const long MostTokens = 1_000_000_000;

    private readonly char[] _text = new char[32];

    /// <summary>The current member of each of the outer three objects.</summary>
    private readonly Member[] _path = new Member[3];
    private readonly long?[] _counts = new long?[(int)Member.Usage];
    private int _length, _depth;
    private long _events;
    private bool _isInString, _isEscaped;

    /// <summary>The current line of a stream has generated output, and a count of it.</summary>
    private bool _hasDelta, _hasOutput;

    /// <summary>The count whose value is being read, and its digits so far.</summary>
    private Member _count;
    private long _value;

    private enum Member
    {
        Other, Input, Output, Total, CacheRead, CacheWritten, TimedInput, TimedCached, TimedOutput,
        Usage, Envelope, Delta,
    }

    public long Input => this[Member.Input] + (this[Member.CacheRead] ?? 0) + (this[Member.CacheWritten] ?? 0)
        ?? this[Member.TimedInput] + (this[Member.TimedCached] ?? 0)
        ?? Math.Max(0, this[Member.Total] - Output ?? 0);

    public long Output => (this[Member.Output] ?? this[Member.TimedOutput] ?? 0) + _events;

    /// <summary>Events have followed the last reported output, and each counts as a token.</summary>
    public bool IsEstimate => _events > 0;

    private long? this[Member count] => _counts[(int)count];

    public void Read(ReadOnlySpan<byte> bytes)
    {
        foreach (var next in bytes)
        {
            if (isStream && next is (byte)'\n' or (byte)'\r') EndLine();
            else if (_isInString) ReadText((char)next);
            else ReadSyntax((char)next);
        }
    }

    private void EndLine()
    {
        _events = _hasOutput ? 0 : _events + (_hasDelta ? 1 : 0);
        (_depth, _count) = (0, Member.Other);
        _isInString = _isEscaped = _hasDelta = _hasOutput = false;
    }

    private void ReadText(char next)
    {
        if (next == '"' && !_isEscaped) _isInString = false;
        else if (_length < _text.Length) _text[_length++] = next;
        _isEscaped = next == '\\' && !_isEscaped;
    }

    private void ReadSyntax(char next)
    {
        if (next <= ' ') return;
        if (char.IsAsciiDigit(next))
        {
            if (_count == Member.Other) return;
            _counts[(int)_count] = _value = Math.Min(MostTokens, (_value * 10) + next - '0');
            _hasOutput |= _count is Member.Output or Member.TimedOutput;
            return;
        }

        _count = Member.Other;
        switch (next)
        {
            case '"':
                (_isInString, _length) = (true, 0);
                break;
            case '{' or '[':
                if ((uint)_depth < _path.Length) _path[_depth] = Member.Other;
                _depth++;
                break;
            case '}' or ']':
                _depth--;
                break;
            case ':' when _depth > 0 && _depth <= _path.Length:
                var member = _path[_depth - 1] = MemberOf(_text.AsSpan(0, _length));
                _hasDelta |= _depth == 1 && member == Member.Delta;
                var isInUsage = _path.AsSpan(0, _depth - 1) is [Member.Usage] or [Member.Envelope, Member.Usage];
                if (isInUsage && member < Member.Usage) (_count, _value) = (member, 0);
                break;
        }
    }

    private static Member MemberOf(ReadOnlySpan<char> name) => name switch
    {
        "prompt_tokens" or "input_tokens" => Member.Input,
        "completion_tokens" or "output_tokens" => Member.Output,
        "total_tokens" => Member.Total,
        "cache_read_input_tokens" => Member.CacheRead,
        "cache_creation_input_tokens" => Member.CacheWritten,
        "prompt_n" => Member.TimedInput,
        "cache_n" => Member.TimedCached,
        "predicted_n" => Member.TimedOutput,
        "usage" or "timings" => Member.Usage,
        "response" or "message" => Member.Envelope,
        "choices" or "delta" or "content" => Member.Delta,
        _ => Member.Other,
    };
}
