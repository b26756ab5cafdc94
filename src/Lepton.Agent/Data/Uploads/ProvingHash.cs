using System.Runtime.InteropServices;
using Lepton.Model;

namespace Lepton.Agent.Data;

/// <summary>SHA-256 that ends in a <see cref="ContentProof"/>.</summary>
/// <remarks>.NET hides the state of a hash, so this calls the OpenSSL that .NET itself uses, if it is found.</remarks>
internal sealed class ProvingHash
{
    /// <summary>The size of a SHA256_CTX in words. It begins with the state.</summary>
    private const int ContextWords = 28;

    private static readonly Update? s_update = Find("libcrypto.so.3") ?? Find("libcrypto.so.1.1");

    private readonly uint[] _context = [.. ContentProof.FirstState(), .. new uint[ContextWords - 8]];
    private byte[] _tail = [];

    private delegate int Update(ref uint context, ref byte bytes, nuint count);

    public ContentProof Proof => new(_context[..8], _tail);

    /// <summary>Only the last call may end within a block.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        var blocks = bytes[..^(bytes.Length % ContentProof.BlockBytes)];
        if (s_update is null) ContentProof.Compress(_context, blocks);
        else Native(blocks);
        _tail = bytes[blocks.Length..].ToArray();
    }

    private void Native(ReadOnlySpan<byte> blocks) =>
        s_update!(ref _context[0], ref MemoryMarshal.GetReference(blocks), (nuint)blocks.Length);

    private static Update? Find(string name) =>
        NativeLibrary.TryLoad(name, out var library) && NativeLibrary.TryGetExport(library, "SHA256_Update", out var at)
            ? Marshal.GetDelegateForFunctionPointer<Update>(at)
            : null;
}
