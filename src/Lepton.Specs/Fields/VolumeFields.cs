namespace Lepton.Specs;

internal static class VolumeFields
{
    private const int MostVolumes = 16;

    public static readonly ListShape<string> Names =
        new(Rules.Name, 0, MostVolumes, "volumes") { Unique = true, Single = ListShape<string>.One };
}
