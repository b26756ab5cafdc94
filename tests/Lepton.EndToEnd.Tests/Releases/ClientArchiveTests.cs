using System.IO.Compression;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Releases;

/// <summary>The archives with only the command line, on machines without .NET.</summary>
[MachinesTier]
public sealed class ClientArchiveTests : IAsyncLifetime
{
    private const string Wine = "/usr/lib/wine/wine64";

    // Wine 8 ends .NET when it frees generated code that is protected against writes. It also cannot load the
    // precompiled code of a single file.
    private const string Windows = """
        export WINEPREFIX=$HOME/wine WINEDEBUG=-all LC_ALL=C.UTF-8 DOTNET_EnableWriteXorExecute=0
        export DOTNET_ReadyToRun=0 WINEDLLOVERRIDES='mshtml=;winemenubuilder.exe=;winedbg.exe='
        """;

    private readonly BareMachine _machine = new();

    public async ValueTask InitializeAsync()
    {
        await _machine.Install();
        _machine.Start($"exec {_machine.Up} --regions 1 --gpus 1 --emulated");
        await _machine.HasNodes(1);
    }

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Fact]
    public async Task The_archive_for_Linux_runs_a_job_and_says_that_it_holds_no_fleet()
    {
        await _machine.Run($"mkdir client && tar -xf '{await Archive(ReleaseFiles.Platform)}' -C client --strip=1");

        Assert.Equal("n01", await _machine.Run("client/lepton run -q --no-files -- printenv LEPTON_NODE"));
        Assert.Contains("only the command line", await _machine.Run("client/lepton up", exit: 2));
        await _machine.Run("grep '^Microsoft.NETCore.App.Runtime' client/THIRD-PARTY-NOTICES.txt");
    }

    [Fact]
    public async Task The_archive_for_Windows_runs_a_first_job_under_Wine()
    {
        Assert.SkipUnless(File.Exists(Wine), "There is no Wine. Install it: apt-get install wine wine64");
        await ZipFile.ExtractToDirectoryAsync(await Archive("win-x64"), _machine.PathOf("client"));
        Directory.CreateDirectory(_machine.PathOf("My Projekt ü/src"));
        await File.WriteAllTextAsync(_machine.PathOf("My Projekt ü/src/train.sh"), """
            echo "Müller trains on $LEPTON_DEVICE_MODELS"
            cd "$LEPTON_OUTPUT_DIR"; echo 1 >result.json; echo 2 >'a cat?.png'; echo 3 >aux.json
            """);
        try
        {
            await _machine.Run($"{Windows}\nWINEDLLOVERRIDES=\"mscoree=;$WINEDLLOVERRIDES\" {Wine} wineboot -i");
            await _machine.Run($"{Windows}\n{Wine} winecfg -v win10");

            Assert.Matches("H100.* us-east +1 +1 ", await Lepton("status"));
            Assert.Contains("Müller trains on H100", await Lepton(@"run --gpus 1 -- sh '.\src\train.sh'"));
            Assert.Contains("'a cat?.png' as 'a cat%3F.png'", await Lepton("download last -o got"));
            var files = Directory.GetFiles(_machine.PathOf("My Projekt ü/got"), "*", SearchOption.AllDirectories);
            Assert.Equal(["1\n", "2\n", "3\n"], files.Select(File.ReadAllText).Order());
            await SignInOverHttps();
        }
        finally
        {
            await _machine.Run($"{Windows}\n/usr/lib/wine/wineserver -k || true");
        }
    }

    private static async Task<string> Archive(string platform) =>
        Directory.GetFiles(await ReleaseFiles.Folder(), $"lepton-*-{platform}-cli.*").Single();

    private async Task SignInOverHttps()
    {
        await using var region = new BareMachine();
        var address = $"https://127.0.0.1:{region.Port + 3}/";
        await File.WriteAllTextAsync(region.PathOf("region.yaml"), $$"""
            region: eu-west
            dataFolder: data
            siloPort: {{region.Port + 1}}
            https: {listen: "127.0.0.1:{{region.Port + 3}}"}
            signIn: {required: true}
            fleet:
              - region: eu-west
                http: http://127.0.0.1:{{region.Port}}/
                gateway: 127.0.0.1:{{region.Port + 2}}
                https: {{address}}
            """);
        await region.Install();
        region.Start("exec lepton region start region.yaml");
        await region.Run($"curl -fs --retry 120 --retry-delay 1 --retry-all-errors 127.0.0.1:{region.Port}/readyz");
        await region.Run("lepton key create --role submitter --name ada --data data >key");
        var login = $"login --server {address} <'{region.PathOf("key")}'";

        Assert.Contains("no secure connection", await Lepton(login, exit: 7));
        Assert.Contains("as ada", await Lepton(login, region.PathOf("data/identity/authority.pem")));
    }

    private Task<string> Lepton(string arguments, string authority = "", int exit = 0) => _machine.Run(
        $"""
        {Windows}
        export SSL_CERT_FILE='{authority}'
        cd My*; said=$({Wine} ../client/*/lepton.exe </dev/null {arguments} 2>&1) && code=0 || code=$?
        printf '%s\n' "$said"; exit $code
        """,
        exit);
}
