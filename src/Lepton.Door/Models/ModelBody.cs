using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Lepton.Door;

/// <summary>Holds the body of a request in memory, because its model may come last.</summary>
/// <param name="maxBody">The largest body that any service of the caller takes.</param>
internal sealed class ModelBody(HttpContext context, BodyMemory memory, BodyOwner owner, long maxBody) : IDisposable
{
    public const int LargestBytes = 64 << 20;

    /// <summary>A body of this size costs no more than its connection, so it needs no share of the memory.</summary>
    private const int FirstBytes = 16 << 10;

    private const string Hint = "The service's own address takes any request; `lepton service status` prints it.";

    private readonly int _limit = (int)Math.Min(LargestBytes, Math.Max(FirstBytes, maxBody));
    private byte[] _bytes = [];
    private int _length, _taken;

    /// <exception cref="DoorRefusal">The body is too large or broken, or does not name one model.</exception>
    public async ValueTask<ModelField> Read()
    {
        var request = context.Request;
        if (request.ContentLength > _limit) throw TooLarge();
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

    public void Dispose() => memory.Release(owner, _taken);

    /// <summary>Memory follows the bytes that have arrived, not the announced length.</summary>
    private void Grow()
    {
        if (_length > _limit) throw TooLarge();
        // One byte more shows where the body ends.
        var most = (int)(context.Request.ContentLength ?? _limit) + 1;
        var more = Math.Min(Math.Max(FirstBytes + 1, 2 * _length), most) - _length;
        if (_length > 0)
        {
            _taken += memory.TryTake(owner, more) ? more : throw new DoorRefusal(
                503, "Busy", "This silo has no more memory for large requests of this caller now.", Hint);
        }

        Array.Resize(ref _bytes, _length + more);
    }

    private DoorRefusal TooLarge() => _limit < LargestBytes
        ? new(413, "TooLarge", $"No model of this caller takes more than {maxBody} bytes.", "Raise requests.maxBody.")
        : new(413, "TooLarge", $"This address takes bodies of up to {LargestBytes >> 20} MiB.", Hint);
}
