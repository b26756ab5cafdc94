namespace Lepton.Agent.Maps.Tables.Decoding;

/// <summary>The first byte of a call on the decoder's standard input. Its arguments follow.</summary>
internal enum DecoderCall : byte { Open, Choose, Read }

/// <summary>The first byte of a reply, before length and body. A fetch asks for a range of the open file.</summary>
internal enum DecoderReply : byte { Answer, Failure, Fetch }

/// <summary>Encodes what the agent and its decoder send each other.</summary>
internal static class DecoderProtocol
{
    public static byte[] Encode(Action<BinaryWriter> write)
    {
        var bytes = new MemoryStream();
        using (var writer = new BinaryWriter(bytes)) write(writer);
        return bytes.ToArray();
    }

    public static void Send(this Stream agent, DecoderReply kind, ReadOnlySpan<byte> body) =>
        agent.Write([(byte)kind, .. BitConverter.GetBytes(body.Length), .. body]);

    public static void WriteList<T>(this BinaryWriter to, IEnumerable<T> items, Action<T> write)
    {
        List<T> all = [.. items];
        to.Write(all.Count);
        all.ForEach(write);
    }

    public static T[] ReadList<T>(this BinaryReader from, Func<T> read)
    {
        var all = new List<T>();
        for (var left = from.ReadInt32(); left > 0; left--) all.Add(read());
        return [.. all];
    }
}
