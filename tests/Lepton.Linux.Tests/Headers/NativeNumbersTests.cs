using System.Diagnostics;
using System.Text.RegularExpressions;
using Lepton.Tests.Shared;

namespace Lepton.Linux.Tests.Headers;

/// <summary>Compiles the product's native numbers with <c>expected.c</c>, for x64 and for arm64.</summary>
public sealed partial class NativeNumbersTests
{
    private static readonly string s_expected =
        File.ReadAllText(RepositoryRoot.PathOf("tests", "Lepton.Linux.Tests", "Headers", "expected.c"));

    [Fact]
    [IntegrationTier]
    public void Every_native_number_has_a_name_and_a_line_in_expected_c()
    {
        List<string> missing = [.. Uncovered(NativeSources.OfProduct), .. NativeSources.OfProduct.Unnamed];
        Assert.True(missing.Count == 0, string.Join('\n', missing));
    }

    [Fact]
    public void A_new_constant_struct_or_literal_is_found()
    {
        const string Code = """
            class Calls
            {
                const int Direct = 0x4000;
                struct Pair { int A; long B; }
                [DllImport("libc")] static extern int Open(ref Pair pair, int flags);
                int Use(Pair pair) => Open(ref pair, 0x10000);
            }
            """;
        var sources = new NativeSources([("New", Code)]);
        Assert.Equal("New_Direct New_Pair_A New_Pair_B New_Pair", string.Join(' ', Uncovered(sources)));
        Assert.Contains(("New_Pair_B", 8, 8), sources.Numbers);
        Assert.Single(sources.Unnamed);
    }

    [Theory, IntegrationTier]
    [InlineData("x86_64", "FileCalls_NoFollowX64")]
    [InlineData("aarch64", "FileCalls_NoFollowArm64")]
    public async Task The_numbers_agree_with_the_headers_and_a_wrong_one_does_not(string architecture, string wrong)
    {
        var name = $"{architecture}-linux-gnu-gcc";
        var compiler = Programs.Find(name, Environment.GetEnvironmentVariable("PATH"));
        Assert.SkipWhen(compiler is null, $"{name} is not installed.");

        var errors = await Compile(compiler, wrong: null);
        Assert.True(errors.Length == 0, errors);
        Assert.Contains("O_NOFOLLOW", await Compile(compiler, wrong), StringComparison.Ordinal);
    }

    private static IEnumerable<string> Uncovered(NativeSources sources) =>
        sources.Numbers.Select(number => number.Name).Except(Word().Matches(s_expected).Select(word => word.Value));

    private static async Task<string> Compile(string compiler, string? wrong)
    {
        var definitions = NativeSources.OfProduct.Numbers.Select(number => FormattableString.Invariant($"""
            #define {number.Name} ({(number.Name == wrong ? ~number.Value : number.Value)}LL)
            #define {number.Name}_SIZE {number.Size}

            """));
        string[] arguments = ["-fsyntax-only", "-fno-diagnostics-show-caret", "-ftrack-macro-expansion=0", "-xc", "-"];
        using var process = Process.Start(
            new ProcessStartInfo(compiler, arguments) { RedirectStandardInput = true, RedirectStandardError = true })!;
        await process.StandardInput.WriteAsync($"{string.Concat(definitions)}#line 1 \"expected.c\"\n{s_expected}");
        process.StandardInput.Close();
        return await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
    }

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();
}
