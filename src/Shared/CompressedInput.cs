using System.IO.Compression;

namespace Lepton;

// The content of a file that gzip or zstd has compressed. Its errors name the format, which those of .NET do not.
internal sealed class CompressedInput(Stream unpacked, string format) : Stream
{
    // An error of the system has its number here instead.
    private static readonly int s_ofDecoder = new IOException().HResult;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => Seek(value, SeekOrigin.Begin); }

    // Reads a file from its beginning. Returns the file itself if it is plain, or a pipe.
    public static Stream Open(Stream file, bool leaveOpen = false)
    {
        if (!file.CanSeek) return file;
        Span<byte> start = stackalloc byte[4];
        file.Position = 0;
        start = start[..file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)];
        file.Position = 0;
        return start switch
        {
            [0x1f, 0x8b, ..] =>
                new CompressedInput(new GZipStream(file, CompressionMode.Decompress, leaveOpen), "gzip"),

            // pzstd begins with a frame that readers skip.
            [0x28, 0xb5, 0x2f, 0xfd] or [>= 0x50 and <= 0x5f, 0x2a, 0x4d, 0x18] =>
                new CompressedInput(new ZstandardStream(file, CompressionMode.Decompress, leaveOpen), "zstd"),
            _ => file,
        };
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        try
        {
            return unpacked.Read(buffer);
        }
        catch (InvalidDataException wrong)
        {
            throw new InvalidDataException($"the {format} file is truncated or damaged", wrong);
        }
        catch (IOException large) when (unpacked is ZstandardStream && large.HResult == s_ofDecoder)
        {
            throw new InvalidDataException("the zstd file needs too much memory. Compress it without --long", large);
        }
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) unpacked.Dispose();
        base.Dispose(disposing);
    }
}
