namespace Lepton.Model.Tests;

public sealed class FnvTests
{
    [Theory]
    [InlineData("", 0xcbf29ce484222325)]
    [InlineData("a", 0xaf63dc4c8601ec8c)]
    [InlineData("foobar", 0x85944171f73967e8)]
    public void Gives_the_values_of_the_standard(string text, ulong hash)
    {
        Assert.Equal(hash, Fnv.Of(text));
        Assert.Equal(hash, Fnv.Of(System.Text.Encoding.ASCII.GetBytes(text)));
    }

    [Fact]
    public void Takes_a_character_in_one_step_and_continues_a_hash() =>
        Assert.Equal(0x87b7607b50dda60UL, Fnv.Of("€", Fnv.Of("a")));
}
