using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton devices</c>: what each device does, who holds it, and what that costs.</summary>
internal static class DevicesCommand
{
    private const string OnlyIdle = "use:idle";
    private const string LongestFirst = "idle";

    public static Command Create(Runner runner)
    {
        var idle = new Option<bool>("--idle")
        {
            Description = "Only devices that are allocated and have been idle for ten minutes, longest first.",
        };
        var region = new Option<string?>("--region") { Description = "Only devices of this region.", HelpName = "REGION" };
        var (filter, sort) = (Arguments.Filter(), Arguments.Sort());
        var (limit, cursor) = (Arguments.Limit(), Arguments.Cursor());
        var command = new Command("devices", "List devices, what they do and who holds them.") { idle, region, filter, sort, limit, cursor };
        runner.Bind(command, async (parsed, context) =>
        {
            var (isIdle, words) = (parsed.GetValue(idle), parsed.GetValue(filter));
            var page = await context.Lepton.ListDevicesAsync(
                new DeviceFilter
                {
                    Region = parsed.GetValue(region),
                    Filter = isIdle ? $"{OnlyIdle} {words}".TrimEnd() : words,
                    Sort = parsed.GetValue(sort) ?? (isIdle ? LongestFirst : null),
                    Limit = parsed.GetValue(limit) ?? ListLimits.Default,
                    Cursor = parsed.GetValue(cursor),
                },
                context.Cancel);
            context.Print.Data(
                page,
                LeptonJson.Default.PageDeviceItem,
                p => p.Items.Select(d => d.Id),
                p => context.Print.Table(DeviceGrid.Of(p.Items, context.Print.Wide, context.Now)));
            context.Print.Rest(page, isIdle ? "idle devices" : "devices");
            return ExitCodes.Done;
        });
        return command;
    }
}
