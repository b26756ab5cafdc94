using System.Text;
using Lepton.Cli.Output;
using Lepton.Cli.Waiting;
using Lepton.Client;

namespace Lepton.Cli.Tests.Waiting;

public sealed class OwnNotesTests
{
    [Theory]
    [InlineData("a\n[lepton: x]\nb\n", "a\nb\n", "note: x\n")]
    [InlineData("half[lepton: x]\n line\n", "half line\n", "note: x\n")]
    [InlineData("{}\n[lepton: x] \n[lepton: y]\n", "{}", "note: x\nnote: y\n")]
    [InlineData("a\n[lepton: 9 bytes of this log are lost]\nb", "ab", "warning: 9 bytes of this log are lost\n")]
    [InlineData("[lepton: no note\n[lepton: ", "[lepton: no note\n[lepton: ", "")]
    public void Stdout_has_the_bytes_of_the_program_wherever_a_page_is_cut(string log, string own, string notes)
    {
        for (var cut = 0; cut <= log.Length; cut++)
        {
            using var error = new MemoryStream();
            using var terminal = new Terminal(Stream.Null, Stream.Null, error, false, 80, _ => null);
            var apart = new OwnNotes(new Printer(terminal, null, OutputKind.Table, false, false, TimeProvider.System));
            var bytes = Encoding.UTF8.GetBytes(log);

            var first = apart.Take(bytes.AsSpan(..cut), moreFollows: true);
            byte[] taken = [.. first.Span, .. apart.Take(bytes.AsSpan(cut..), moreFollows: false).Span];
            taken = [.. taken, .. apart.End().Span];

            Assert.Equal((own, notes), (Encoding.UTF8.GetString(taken), Encoding.UTF8.GetString(error.ToArray())));
        }
    }

    [Theory]
    [InlineData("a[lep", 5, "ton: x]\nb", "ab", false)]
    [InlineData("a[lepton: x", 11, "]\nb", "ab", false)]
    [InlineData("a", 2, "c", "ac", true)]
    public void A_note_may_arrive_in_pieces_and_a_jump_of_the_offset_is_a_gap(
        string first, long offset, string second, string own, bool hasGap)
    {
        using var terminal = new Terminal(Stream.Null, Stream.Null, Stream.Null, false, 80, _ => null);
        var apart = new OwnNotes(new Printer(terminal, null, OutputKind.Table, false, false, TimeProvider.System));
        string Take(long at, string text) => Encoding.UTF8.GetString(apart.Take(new LogPage
        {
            Task = "t", TaskState = "Running", Attempt = 1, NewestAttempt = 1, First = 0, Complete = false,
            Offset = at, Bytes = Encoding.UTF8.GetBytes(text), Length = at + text.Length,
        }).Span);

        Assert.Equal((own, hasGap), (Take(0, first) + Take(offset, second), apart.HasGap));
    }
}
