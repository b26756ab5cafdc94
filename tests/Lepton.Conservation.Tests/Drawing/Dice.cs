using System.Security.Cryptography;
using System.Text;

namespace Lepton.Conservation.Tests.Drawing;

/// <summary>The draws that follow from a name, such as "seed 17".</summary>
internal sealed class Dice(string name)
{
    private readonly Random _random = new(BitConverter.ToInt32(SHA256.HashData(Encoding.UTF8.GetBytes(name))));

    public bool Percent(int percent) => _random.Next(100) < percent;

    public int Between(int least, int most) => _random.Next(least, most + 1);

    /// <summary>A value that is listed twice is twice as likely.</summary>
    public T OneOf<T>(params ReadOnlySpan<T> values) => values[_random.Next(values.Length)];

    public byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        new Random(_random.Next()).NextBytes(bytes.AsSpan(0, Math.Min(count, 512)));
        return bytes;
    }
}
