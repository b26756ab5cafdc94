using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Transfers;

/// <summary>Inputs that lie on this machine already. The task reads them in place.</summary>
internal static class FileSource
{
    /// <remarks>A program that sends grains a job itself may give an absolute path without a scheme.</remarks>
    public static string PathOf(DataUri uri)
    {
        var path = uri.Path ?? uri.Text;
        if (!path.StartsWith('/'))
        {
            throw new PreparationException($"The input '{uri}' names no absolute path. Write it as file:///path.");
        }

        return File.Exists(path) || Directory.Exists(path) ? path : throw new PreparationException(
            $"The input '{path}' does not exist on this machine. Check the path, and on which nodes the file lies.");
    }
}
