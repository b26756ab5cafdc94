using Lepton.Model;
using Orleans.Serialization;

namespace Lepton.Contracts;

/// <summary>Messages between machines as bytes, in the same form as between silos: what one version adds, the other passes over.</summary>
public sealed class MessageCodec(Serializer serializer)
{
    public byte[] Encode(Message message) => serializer.SerializeToArray(message);

    /// <summary>A message and the machine that it is for.</summary>
    public byte[] Encode(Address to, Message message) => serializer.SerializeToArray((to, message));

    /// <exception cref="InvalidDataException">These are not the bytes of one.</exception>
    public T Decode<T>(ReadOnlyMemory<byte> bytes)
        where T : Message =>
        Read<Message>(bytes) as T ?? throw new InvalidDataException($"Something else than a {typeof(T).Name} came.");

    /// <exception cref="InvalidDataException">These are not the bytes of one.</exception>
    public (Address To, Message Message) DecodeAddressed(ReadOnlyMemory<byte> bytes)
    {
        var (to, message) = Read<(Address, Message)>(bytes);
        return to.Key is not null && message is not null ? (to, message) : throw new InvalidDataException("A message came that is for nobody.");
    }

    private T? Read<T>(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return serializer.Deserialize<T>(bytes);
        }
        catch (Exception e) when (e is not OutOfMemoryException)       // the serializer throws many kinds of its own
        {
            throw new InvalidDataException(
                $"A message cannot be read: {e.Message.TrimEnd('.')}. The other machine may run a newer version.", e);
        }
    }
}
