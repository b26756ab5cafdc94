using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Gangs;

/// <summary>What a member of a gang is told of the others, under the names that its libraries read.</summary>
internal sealed class GangVariables
{
    private const string OfMpi = "OMPI_COMM_WORLD_", Worker = "worker";

    private const string ContainersApart = "members in containers on one node talk through the network, without "
        + "NVLink. Use one member with all GPUs of a node";

    /// <summary>Linux starts no program with a variable of more than 128 KiB.</summary>
    private const int LongestValue = 120_000;

    /// <summary>Of Open MPI before and since version 5, MPICH and Intel MPI.</summary>
    private static readonly string[] s_hostFiles =
    [
        "OMPI_MCA_orte_default_hostfile", "PRTE_MCA_prte_default_hostfile", "HYDRA_HOST_FILE", "I_MPI_HYDRA_HOST_FILE",
    ];

    private readonly Assignment _assignment;
    private readonly int _size;
    private readonly int _rank;
    private readonly int _localRank;
    private readonly int _localSize;
    private readonly TaskRange _world;

    private GangVariables(Assignment assignment, GangRun gang)
    {
        _assignment = assignment;
        _size = gang.Members.Length;
        _rank = gang.Members.IndexOf(assignment.Attempt.Task.Index);
        _world = Template.HasRoles() ? Template.WorldRanks() : new(0, _size);
        var nodes = assignment.GangNodes.OrEmpty();
        if (nodes.Length != _size) return;
        _localRank = nodes.Take(_rank).Count(node => node == nodes[_rank]);
        _localSize = nodes.Count(node => node == nodes[_rank]);
    }

    /// <summary>Null: it is of no gang.</summary>
    public static GangVariables? Of(Assignment assignment) =>
        assignment.Run.Gang is { } gang ? new GangVariables(assignment, gang) : null;

    /// <summary>Where the members of its role meet, at the machine of the first; 0: nowhere.</summary>
    public int Port => _world.First == 0 ? _assignment.GangPort : _assignment.RolePort;

    public bool IsFirst => _rank == _world.First;

    private TaskTemplate Template => _assignment.Run.Template;

    private ImmutableArray<GangRole> Roles => Template.Gang?.Roles ?? [];

    /// <summary>Frameworks count only the members that train together.</summary>
    private (string Size, string Rank) World => (Text(_world.Count), Text(_rank - _world.First));

    /// <summary>Names of Lepton's own, which nothing replaces.</summary>
    public IEnumerable<(string Name, string Value)> Own()
    {
        yield return ("LEPTON_GANG_SIZE", Text(_size));
        yield return ("LEPTON_GANG_RANK", Text(_rank));
        yield return ("LEPTON_GANG_NODES", string.Join(',', _assignment.GangNodes.OrEmpty().Select(n => n.Name)));
        if (Template.Role() is { } own)
        {
            yield return ("LEPTON_ROLE", own.Name);
            yield return ("LEPTON_ROLE_SIZE", Text(own.Ranks.Count));
            yield return ("LEPTON_ROLE_RANK", Text(_rank - own.Ranks.First));
        }

        if (_localSize == 0) yield break;
        yield return ("LEPTON_GANG_LOCAL_SIZE", Text(_localSize));
        yield return ("LEPTON_GANG_LOCAL_RANK", Text(_localRank));
        if (Port == 0) yield break;
        yield return ("LEPTON_GANG_ADDRESSES", string.Join(',', _assignment.GangAddresses.OrEmpty()));
        yield return ("LEPTON_GANG_PORT", Text(_assignment.GangPort));
        foreach (var role in Roles)
        {
            var prefix = $"LEPTON_ROLE_{VariableNames.PartOf(role.Name)}";
            yield return ($"{prefix}_ADDRESSES", string.Join(',', Of(role.Ranks, _assignment.GangAddresses)));
            yield return ($"{prefix}_PORTS", string.Join(',', Of(role.Ranks, _assignment.MemberPorts)));
        }
    }

    /// <summary>Names of PyTorch, JAX, TensorFlow, MPI, NCCL and Gloo. What a spec says of them goes first.</summary>
    public IEnumerable<(string Name, string Value)> OfLibraries(AttemptFolder folder, bool seesAllGpus = false)
    {
        if (Port == 0) yield break;
        // Programs choose their GPU by the local rank, and a member sees none but its own.
        var devices = _assignment.Devices.OrEmpty().Length;
        var (localRank, localSize) = devices > 0 || Template.HasRoles() ? (0, 1) : (_localRank, _localSize);
        var addresses = Of(_world, _assignment.GangAddresses).ToList();
        yield return ("MASTER_ADDR", addresses[0]);
        yield return ("MASTER_PORT", Text(Port));
        yield return ("PET_MASTER_ADDR", addresses[0]);
        yield return ("PET_MASTER_PORT", Text(Port));
        yield return ("PET_NNODES", World.Size);
        yield return ("PET_NODE_RANK", World.Rank);
        yield return ("PET_NPROC_PER_NODE", Text(Math.Max(1, devices)));
        yield return ("WORLD_SIZE", World.Size);
        yield return ("RANK", World.Rank);
        // Lightning and torchrun take each member for a node, wherever it runs.
        yield return ("NODE_RANK", World.Rank);
        yield return ("GROUP_RANK", World.Rank);
        yield return ("LOCAL_WORLD_SIZE", "1");
        yield return ("LOCAL_RANK", "0");
        yield return ($"{OfMpi}SIZE", World.Size);
        yield return ($"{OfMpi}RANK", World.Rank);

        // The ranks below a launcher would inherit one local rank, which DeepSpeed refuses.
        if (devices > 1) yield return ("JAX_LOCAL_DEVICE_IDS", string.Join(',', Enumerable.Range(0, devices)));
        if (devices <= 1) yield return ($"{OfMpi}LOCAL_SIZE", Text(localSize));
        if (devices <= 1) yield return ($"{OfMpi}LOCAL_RANK", Text(localRank));
        foreach (var variable in OfJaxAndTensorFlow()) yield return variable;
        if (_assignment.Run.Template.Image is not null && !seesAllGpus && devices > 0 && _localSize > 1)
        {
            // NCCL fails if it cannot open the GPUs of another rank on the same host.
            yield return ("NCCL_HOSTID", _assignment.Attempt.ToString());
            folder.AddToLog([ContainersApart]);
        }

        var hosts = folder.WriteHosts(addresses);
        foreach (var name in s_hostFiles) yield return (name, hosts);
        foreach (var variable in _world.Count > 1 ? MpiAlone.Variables(folder) : []) yield return variable;
        if (OwnAddress.InterfaceOf(_assignment.GangAddresses[_rank]) is not { } network) yield break;
        yield return ("NCCL_SOCKET_IFNAME", $"={network}");
        yield return ("GLOO_SOCKET_IFNAME", network);
    }

    private IEnumerable<(string Name, string Value)> OfJaxAndTensorFlow()
    {
        var (addresses, ports) = (_assignment.GangAddresses, _assignment.MemberPorts.OrEmpty());
        yield return ("JAX_COORDINATOR_ADDRESS", Endpoint(addresses[_world.First], Port));
        yield return ("JAX_NUM_PROCESSES", World.Size);
        yield return ("JAX_PROCESS_ID", World.Rank);

        // JAX reads Open MPI's size and rank if this variable exists. Open MPI takes an empty one as unset.
        yield return ("OMPI_MCA_orte_hnp_uri", "");
        if (ports.Length != _size || ports.Contains(0)) yield break;
        ImmutableArray<string> endpoints = [.. addresses.Zip(ports, Endpoint)];
        var cluster = Roles.Select(role => (role.Name, Of(role.Ranks, endpoints))).DefaultIfEmpty((Worker, endpoints));
        var task = new { Type = Template.Role()?.Name ?? Worker, Index = _rank - Template.RoleRanks().First };
        var config = JsonSerializer.Serialize(
            new { Cluster = cluster.ToDictionary(), Task = task }, JsonSerializerOptions.Web);
        if (config.Length <= LongestValue) yield return ("TF_CONFIG", config);
    }

    private static IEnumerable<T> Of<T>(TaskRange ranks, ImmutableArray<T> all) =>
        all.OrEmpty().Skip(ranks.First).Take(ranks.Count);

    private static string Endpoint(string address, int port) =>
        address.Contains(':', StringComparison.Ordinal) ? $"[{address}]:{Text(port)}" : $"{address}:{Text(port)}";

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
