using Lepton.Agent.Attempts;
using Lepton.Agent.Data;

namespace Lepton.Agent.Gangs;

/// <summary>Notices a gang member whose MPI program runs alone. MPI itself reports no error for that.</summary>
/// <remarks>
/// Open MPI is asked to write its parameters to a file at its start, and the head of that file has the size of its
/// world. The attempt does not fail: Lightning and others load MPI without using it.
/// </remarks>
internal static class MpiAlone
{
    public const string Note = "MPI has started alone, as rank 0 of 1. If the members are to work together by MPI, "
        + "set gang.mpi: true, and start the program with mpirun";

    private const string FileName = ".lepton-mpi";

    public static IEnumerable<(string Name, string Value)> Variables(AttemptFolder folder) =>
    [
        ("OMPI_MCA_mpi_show_mca_params", "api"),
        ("OMPI_MCA_mpi_show_mca_params_file", Path.Combine(folder.Work, FileName)),
    ];

    public static bool HasStarted(AttemptFolder folder)
    {
        if (folder.Confine(folder.Work).StateOf(FileName) is null) return false;
        try
        {
            using var file = new TaskFolder(folder.Work, folder.OfTask).OpenToRead(FileName);
            Span<byte> head = stackalloc byte[512];
            return head[..RandomAccess.Read(file, head, 0)].IndexOf("(out of a total of 1)"u8) >= 0;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
