using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Lepton.Sample.Commands;

/// <summary>`hello`: answers every request with the name of its task. It is the service of the demo.</summary>
internal static class HelloCommand
{
    public static void Run(IReadOnlyList<string> args, string task)
    {
        var port = Options.Parse(args, "port").Whole("port", 1, IPEndPoint.MaxPort);
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.Listen(IPAddress.Loopback, port));
        var app = builder.Build();
        app.Run(http => http.Response.WriteAsync($"Hello from task {task}.\n"));
        app.Run();
    }
}
