using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests.Clients;

/// <summary>The jobs that calls are about. What calls create gets the scene's name.</summary>
/// <param name="Ended">It has a log, metrics, an output and a checkpoint.</param>
internal sealed record Scene(string Name, string Ended, string Map)
{
    private const string Small = "apiVersion: lepton.dev/v1\nresources: {cpus: 0.1, memory: 64MiB}\n";
    private const string Sleeps = "run: [sleep, '1']\n";

    /// <summary>It was submitted after the only node was cordoned.</summary>
    public string Waiting { get; private set; } = "";

    public string Task => $"{Ended}/0";

    /// <summary>Only a server can check its input.</summary>
    public string JobSpec => $"{Small}kind: Task\nname: {Name}\n{Sleeps}inputs: {{model: 'output:{Task}:model'}}";

    public string ServiceSpec => $"{Small}kind: Service\nname: {Name}\n{Sleeps}replicas: {{min: 0, max: 1}}";

    public string ScheduleSpec => $"{Small}kind: Task\nname: {Name}\n{Sleeps}schedule: {{cron: '0 0 29 2 *'}}";

    public static async Task<Scene> Make(ILepton lepton, string name)
    {
        var ended = await lepton.StartAsync($$"""
            {{Small}}kind: Task
            name: {{name}}-ended
            run: |
              echo hello; echo weights > "$LEPTON_OUTPUT_DIR/model"; echo 7 > "$CHECKPOINT_DIR/step"
              echo '{"loss": 2, "step": 1}' > "$LEPTON_METRICS_FILE"
            """);
        var map = await lepton.StartAsync($$"""
            apiVersion: lepton.dev/v1
            kind: Job
            name: {{name}}-map
            tasks:
              - name: all
                resources: {cpus: 0.1, memory: 64MiB}
                map: {count: 1}
                run: |
                  while read -r _; do echo '{"index": 0, "result": 1}'; done
            """);
        await ended.WaitForSuccessAsync();
        await map.WaitForSuccessAsync();
        return new Scene(name, ended.Id, map.Id);
    }

    public async Task AddWaiting(ILepton lepton) =>
        Waiting = (await lepton.StartAsync($"{Small}kind: TaskArray\nname: {Name}-no\n{Sleeps}array: {{count: 2}}")).Id;

    public async Task<string> Checkpoint(ILepton lepton) => (await lepton.ListCheckpointsAsync(Task)).Items[0].Id;

    public NewApiKey NewKey => new() { Name = Name, Role = AccessRoles.Viewer };
}
