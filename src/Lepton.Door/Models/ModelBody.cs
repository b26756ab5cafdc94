using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Lepton.Door;

/// <summary>Holds the body of a request in memory, because its model may come last.</summary>
/// <param name="held">The bytes that all such bodies of the silo hold.</param>
internal sealed class ModelBody(HttpContext context, StrongBox<long> held) : IDisposable
{
    public const int LargestBytes = 64 << 20;

    private const long AllBytes = 512L << 20;
    private const int FirstBytes = 16 << 10;
    private const string Hint = "The service's own address takes any request; `lepton service status` prints it.";

    private byte[] _bytes = [];
    private int _length;

    /// <exception cref="DoorRefusal">The body is too large or broken, or names no model.</exception>
    public async ValueTask<ModelField> Read()
    {
        var request = context.Request;
        if (request.ContentLength > LargestBytes) throw TooLarge();
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
        {
            limit.MaxRequestBodySize = null;
        }

        try
        {
            for (var read = -1; read != 0; _length += read)
            {
                if (_length == _bytes.Length) Grow();
                read = await request.Body.ReadAsync(_bytes.AsMemory(_length), context.RequestAborted);
            }
        }
        catch (IOException broken)
        {
            var status = (broken as BadHttpRequestException)?.StatusCode ?? 400;
            throw new DoorRefusal(status, "BadParameter", broken.Message);
        }

        return ModelField.Of(_bytes.AsSpan(0, _length), request.ContentType) ?? throw new DoorRefusal(
            400, "ModelMissing", "The body is no JSON object or multipart form that names a `model`.", Hint);
    }

    /// <summary>Makes the body readable again, with the model's name as its service knows it.</summary>
    /// <param name="name">It is no longer than the field.</param>
    public void Restore(ModelField field, string name)
    {
        if (name != field.Name)
        {
            var written = Encoding.UTF8.GetBytes(name, _bytes.AsSpan(field.Start, field.Length));
            _bytes.AsSpan((field.Start + field.Length).._length).CopyTo(_bytes.AsSpan(field.Start + written));
            _length -= field.Length - written;
        }

        context.Request.Headers.TransferEncoding = default;
        context.Request.ContentLength = _length;
        context.Request.Body = new MemoryStream(_bytes, 0, _length, writable: false);
    }

    public void Dispose() => Interlocked.Add(ref held.Value, -_bytes.Length);

    /// <summary>Memory follows the bytes that have arrived, not the announced length.</summary>
    private void Grow()
    {
        if (_length > LargestBytes) throw TooLarge();
        // One byte more shows where the body ends.
        var most = (int)(context.Request.ContentLength ?? LargestBytes) + 1;
        var more = Math.Min(Math.Max(FirstBytes + 1, 2 * _length), most) - _length;
        if (Interlocked.Add(ref held.Value, more) > AllBytes && _length > 0)
        {
            Interlocked.Add(ref held.Value, -more);
            throw new DoorRefusal(503, "Busy", "This silo holds too many large requests now.", Hint);
        }

        Array.Resize(ref _bytes, _length + more);
    }

    private static DoorRefusal TooLarge() =>
        new(413, "TooLarge", $"This address takes bodies of up to {LargestBytes >> 20} MiB.", Hint);
}
