namespace Lepton.Hosting;

/// <summary>A second name for a file that nobody writes into any more.</summary>
internal static class HardLink
{
    /// <summary>
    /// False where the two places share no disk, or its file system knows no links: the file is to be copied.
    /// </summary>
    public static bool Try(string file, string link)
    {
        try
        {
            File.CreateHardLink(link, file);
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
