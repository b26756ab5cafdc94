using Lepton.Cli.Settings;

namespace Lepton.Cli.Tests;

public sealed class UserFolderTests
{
    [Theory]
    [InlineData(null, "/profile/.config/lepton/config.yaml")]
    [InlineData("/home", "/home/.config/lepton/config.yaml")]
    public void Without_home_the_settings_are_in_the_users_profile(string? home, string expected) => Assert.Equal(
        expected, CliSettings.PathOf(name => name switch { "HOME" => home, "USERPROFILE" => "/profile", _ => null }));
}
