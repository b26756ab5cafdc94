using System.Text;

namespace Lepton.Tests.Shared;

/// <summary>
/// Writes a GGUF file of half a MB with random weights, which llama.cpp loads. At temperature 0 the model says only
/// syllables and never ends, so <c>max_tokens</c> is the length of each answer.
/// </summary>
internal static class TinyLanguageModel
{
    private const int Width = 64, Inner = 128, Layers = 2, Alignment = 32;
    private const int UInt32 = 4, Int32 = 5, Float32 = 6, Text = 8, Array = 9;
    private const string Consonants = "bdfgklmnprst", Space = "\u2581";

    public static void Write(string path)
    {
        string[] syllables = [.. from first in Consonants from second in "aeiou" select $"{Space}{first}{second}"];
        (string Text, int Kind)[] tokens =
        [
            ("<unk>", 2), ("<s>", 3), ("</s>", 3),
            .. Enumerable.Range(0, 256).Select(value => ($"<0x{value:X2}>", 6)),
            .. Consonants.Select(first => Space + first).Append(Space).Concat(syllables).Select(text => (text, 1)),
        ];
        var tensors = Tensors(tokens.Length, syllables.Length).ToList();
        using var file = new BinaryWriter(File.Create(path));
        (string Key, int Type, Action Write)[] facts =
        [
            ("general.architecture", Text, () => Say("llama")),
            ("llama.context_length", UInt32, () => file.Write(32768)),
            ("llama.embedding_length", UInt32, () => file.Write(Width)),
            ("llama.feed_forward_length", UInt32, () => file.Write(Inner)),
            ("llama.block_count", UInt32, () => file.Write(Layers)),
            ("llama.attention.head_count", UInt32, () => file.Write(2)),
            ("llama.attention.layer_norm_rms_epsilon", Float32, () => file.Write(1e-5f)),
            ("tokenizer.ggml.model", Text, () => Say("llama")),
            ("tokenizer.ggml.tokens", Array, () => Each(Text, token => Say(token.Text))),
            ("tokenizer.ggml.scores", Array, () => Each(Float32, _ => file.Write(0f))),
            ("tokenizer.ggml.token_type", Array, () => Each(Int32, token => file.Write(token.Kind))),
        ];

        file.Write("GGUF"u8);
        file.Write(3);
        file.Write((long)tensors.Count);
        file.Write((long)facts.Length);
        foreach (var (key, type, write) in facts)
        {
            Say(key);
            file.Write(type);
            write();
        }

        var offset = 0L;
        foreach (var (name, rows, values) in tensors)
        {
            Say($"{name}.weight");
            file.Write(2);
            file.Write((long)(values.Length / rows));
            file.Write((long)rows);
            file.Write(0);
            file.Write(offset);
            offset += values.Length * sizeof(float);
        }

        while (file.BaseStream.Position % Alignment != 0) file.Write((byte)0);
        foreach (var value in tensors.SelectMany(tensor => tensor.Values)) file.Write(value);

        void Say(string text)
        {
            file.Write((long)Encoding.UTF8.GetByteCount(text));
            file.Write(Encoding.UTF8.GetBytes(text));
        }

        void Each(int type, Action<(string Text, int Kind)> write)
        {
            file.Write(type);
            file.Write((long)tokens.Length);
            foreach (var token in tokens) write(token);
        }
    }

    private static IEnumerable<(string Name, int Rows, float[] Values)> Tensors(int tokens, int syllables)
    {
        var chance = new Random(1);
        float[] ones = [.. Enumerable.Repeat(1f, Width)];
        yield return ("token_embd", tokens, Noise(tokens, Width));
        yield return ("output_norm", 1, ones);
        yield return ("output", tokens, [.. new float[(tokens - syllables) * Width], .. Noise(syllables, Width)]);
        for (var layer = 0; layer < Layers; layer++)
        {
            yield return ($"blk.{layer}.attn_norm", 1, ones);
            yield return ($"blk.{layer}.ffn_norm", 1, ones);
            foreach (var part in (string[])["q", "k", "v", "output"])
            {
                yield return ($"blk.{layer}.attn_{part}", Width, Noise(Width, Width));
            }

            yield return ($"blk.{layer}.ffn_gate", Inner, Noise(Inner, Width));
            yield return ($"blk.{layer}.ffn_up", Inner, Noise(Inner, Width));
            yield return ($"blk.{layer}.ffn_down", Width, Noise(Width, Inner));
        }

        float[] Noise(int rows, int columns) =>
            [.. new float[rows * columns].Select(_ => (chance.NextSingle() - 0.5f) * MathF.Sqrt(12f / columns))];
    }
}
