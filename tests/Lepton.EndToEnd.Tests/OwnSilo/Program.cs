// PackagesTests builds this app from the packages. Its grain and its aliases have names that Lepton has too.
using Lepton.Client;
using Microsoft.Extensions.Options;
using Orleans.Serialization.Configuration;
using Shop;

var (server, gateway) = (new Uri(args[0]), args[1]);
var (siloPort, gatewayPort) = (int.Parse(args[2]), int.Parse(args[3]));

var builder = NewBuilder();
builder.UseOrleans(silo => silo.UseLocalhostClustering(siloPort, gatewayPort));
builder.Services.AddLeptonClient("us-east", gateway);
await using var silo = builder.Build();
await silo.StartAsync();
await Report("silo", silo, silo.Services.GetRequiredService<ILepton>());

// Lepton comes first here, and has already connected once.
builder = NewBuilder();
builder.Services.AddLeptonClient("us-east", gateway);
builder.UseOrleansClient(client => client.UseLocalhostClustering(gatewayPort));
await using var client = builder.Build();
await client.StartAsync();
await Report("client", client, client.Services.GetRequiredService<ILepton>());

await using var direct = new OrleansLepton("us-east", gateway);
await Report("without injection", silo, direct);
await Report("over HTTP", silo, new HttpLepton(server));
await client.StopAsync();
await silo.StopAsync();

static WebApplicationBuilder NewBuilder()
{
    var builder = WebApplication.CreateBuilder();
    builder.Logging.SetMinimumLevel(LogLevel.Error);
    builder.WebHost.UseUrls("http://127.0.0.1:0");
    return builder;
}

static async Task Report(string way, WebApplication app, ILepton lepton)
{
    var job = await lepton.StartAsync(
        new LeptonSpec("own-silo") { Run = new() { Script = "true" }, Resources = new() { Cpus = 0.1 } });
    var ended = await job.WaitForSuccessAsync();
    var grain = app.Services.GetRequiredService<IGrainFactory>().GetGrain<IJobGrain>("a");
    var reply = (Reply)await grain.Echo(new Message("hello"));

    var manifest = app.Services.GetRequiredService<IOptions<TypeManifestOptions>>().Value;
    Type[] types =
    [
        .. manifest.WellKnownTypeAliases.Values, .. manifest.Serializers, .. manifest.Copiers,
        .. manifest.Interfaces, .. manifest.InterfaceProxies, .. manifest.InterfaceImplementations,
    ];
    var leptons = types.Select(type => type.Assembly.GetName().Name!)
        .Count(name => name.StartsWith("Lepton.", StringComparison.Ordinal) && name != "Lepton.Client.Orleans");
    Console.WriteLine($"{way}: {ended.State}, {reply.Text}, {leptons} types of the server");
}

namespace Shop
{
    [GenerateSerializer, Alias("Message")]
    public sealed record Message(string Text);

    [GenerateSerializer, Alias("Reply")]
    public sealed record Reply(string Text);

    [GenerateSerializer, Alias("JobPage")]
    public sealed record JobPage(int Number);

    [Alias("IJobGrain")]
    public interface IJobGrain : IGrainWithStringKey
    {
        /// <summary>A value of the type <c>object</c> travels with its alias.</summary>
        Task<object> Echo(object message);
    }

    public sealed class JobGrain : Grain, IJobGrain
    {
        public Task<object> Echo(object message) => Task.FromResult<object>(new Reply(((Message)message).Text));
    }
}
