using Lepton.Cli.Running;

namespace Lepton.Cli.Tests.Running;

public sealed class NamedPathsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lepton-cli-");

    public NamedPathsTests()
    {
        foreach (var name in (string[])["train.py", "src/tools/fit.py", "conf/a b.yaml", "true"])
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_folder.FullName, name))!);
            File.WriteAllText(Path.Combine(_folder.FullName, name), "");
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("python|train.py|--epochs|3", "train.py")]
    [InlineData("python|./src/tools/fit.py", "src/tools/fit.py")]
    [InlineData("python|-m|src.tools.fit", "src/tools/fit.py")]
    [InlineData("python|-m|src.tools", "src/tools")]
    [InlineData("python|x.py|--config=conf/a b.yaml", "conf/a b.yaml")]
    [InlineData("pytest|src/tools/", "src/tools")]
    [InlineData("pytest|.", ".")]
    [InlineData("cd src && python tools/../../train.py; ls", "src")]
    [InlineData("cat <'train.py'|wc", "train.py")]
    [InlineData("nvidia-smi|-L", "")]
    [InlineData("cat|../outside|/etc/passwd|--train.py", "")]
    public void Finds_what_a_command_names(string command, string names) =>
        Assert.Equal(names, string.Join(' ', NamedPaths.Of(command.Split('|'), _folder.FullName)));

    [Theory]
    [InlineData(@".\src\tools\fit.py", "./src/tools/fit.py")]
    [InlineData(@"--config=conf\a b.yaml", "--config=conf/a b.yaml")]
    [InlineData(@"python src\tools\fit.py >.\new\log.txt", "python src/tools/fit.py >./new/log.txt")]
    [InlineData(@"printf 'a\nb' | grep '\d+\.py'", @"printf 'a\nb' | grep '\d+\.py'")]
    public void Only_paths_lose_their_backslashes(string typed, string sent) =>
        Assert.Equal(sent, NamedPaths.WithSlashes(typed, _folder.FullName));
}
