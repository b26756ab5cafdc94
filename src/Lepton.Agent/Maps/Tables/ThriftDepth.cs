namespace Lepton.Agent.Maps.Tables;

/// <summary>Bounds the nesting of a footer. Parquet.Net recurses, and a stack overflow ends the agent.</summary>
/// <remarks>Source: the specification of Thrift's compact protocol.</remarks>
internal static class ThriftDepth
{
    private const int DepthAtMost = 32;

    private enum Kind
    {
        True = 1, False, Byte, Int16, Int32, Int64, Double, Binary, List, Struct = 12,
    }

    public static void RequireBounded(byte[] footer)
    {
        using var reader = new BinaryReader(new MemoryStream(footer));
        Skip(reader, Kind.Struct, 0);
    }

    private static void Skip(BinaryReader reader, Kind kind, int depth)
    {
        switch (kind)
        {
            case Kind.True or Kind.False or Kind.Byte: reader.ReadByte(); break;
            case Kind.Int16 or Kind.Int32 or Kind.Int64: reader.Read7BitEncodedInt64(); break;
            case Kind.Double: reader.ReadDouble(); break;
            case Kind.Binary: reader.BaseStream.Seek((uint)reader.Read7BitEncodedInt(), SeekOrigin.Current); break;
            case Kind.List when depth < DepthAtMost:
                var (size, of) = Math.DivRem((int)reader.ReadByte(), 16);
                for (var left = size < 15 ? size : reader.Read7BitEncodedInt(); left > 0; left--)
                {
                    Skip(reader, (Kind)of, depth + 1);
                }

                break;
            case Kind.Struct when depth < DepthAtMost:
                while (Math.DivRem((int)reader.ReadByte(), 16) is (var step, > 0 and var member))
                {
                    if (step == 0) reader.Read7BitEncodedInt();
                    if ((Kind)member > Kind.False) Skip(reader, (Kind)member, depth + 1);
                }

                break;
            default: throw new InvalidDataException("the footer of the Parquet file is damaged");
        }
    }
}
