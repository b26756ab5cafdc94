namespace Lepton.Model;

/// <summary>
/// The names of what agents and silos can do. Names are stored and sent between versions, so none ever changes.
/// </summary>
internal static class Ability
{
    public const string DisconnectPause = "disconnect:pause";
    public const string DisconnectRun = "disconnect:run";
    public const string Files = "files";
    public const string FirstIndex = "firstIndex";
    public const string GangAddress = "gang:address";
    public const string MaxMoves = "maxMoves";
    public const string Script = "script";
    public const string Secrets = "secrets";
}
