using System.Net;
using System.Net.Sockets;
using Lepton.Identity;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Lepton.Regions.Silos;

/// <summary>
/// Lets the Orleans gateway listen in the region's private network too, there with TLS. Orleans knows one address for
/// it, and to listen on all would open it to every network of the machine.
/// </summary>
internal static class PrivateGateway
{
    /// <remarks>To be called before the guard is put there: that reads what is inside of TLS.</remarks>
    public static void UsePrivateGateway(this ISiloBuilder silo, IPEndPoint own, IPEndPoint at, RegionIdentity identity)
    {
        // Orleans does not tell the key of the gateway's listener, so each is asked by its address.
        var listeners = silo.Services.Where(service => service.ServiceType == typeof(IConnectionListenerFactory));
        foreach (var usual in listeners.Where(service => service.IsKeyedService).ToList())
        {
            silo.Services.AddKeyedSingleton<IConnectionListenerFactory>(usual.ServiceKey, (services, key) =>
                new AlsoAt((IConnectionListenerFactory)usual.KeyedImplementationFactory!(services, key), own, at));
        }

        silo.Configure<SiloConnectionOptions>(o => o.ConfigureGatewayInboundConnection(port => port.Use(next =>
        {
            var tls = new ConnectionBuilder(port.ApplicationServices);
            tls.UseServerTls(SiloTls.ForPrograms(identity));
            var secured = tls.Use(_ => next).Build();
            return connection => own.Equals(connection.LocalEndPoint) ? next(connection) : secured(connection);
        })));
    }

    private sealed class AlsoAt(IConnectionListenerFactory usual, IPEndPoint own, IPEndPoint at)
        : IConnectionListenerFactory
    {
        public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken)
        {
            var first = await usual.BindAsync(endpoint, cancellationToken);
            if (!own.Equals(endpoint)) return first;
            try
            {
                return new Both([first, await usual.BindAsync(at, cancellationToken)]);
            }
            catch (Exception failure) when (failure is SocketException or AddressInUseException)
            {
                await first.DisposeAsync();
                throw;
            }
        }
    }

    /// <remarks>Orleans accepts one connection at a time.</remarks>
    private sealed class Both(IConnectionListener[] listeners) : IConnectionListener
    {
        private readonly Task<ConnectionContext?>?[] _accepting = new Task<ConnectionContext?>?[listeners.Length];

        public EndPoint EndPoint => listeners[0].EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken)
        {
            var first = await Task.WhenAny(
                listeners.Select((listener, i) => _accepting[i] ??= listener.AcceptAsync(cancellationToken).AsTask()));
            _accepting[Array.IndexOf(_accepting, first)] = null;
            return await first;
        }

        public async ValueTask UnbindAsync(CancellationToken cancellationToken)
        {
            foreach (var listener in listeners) await listener.UnbindAsync(cancellationToken);
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var listener in listeners) await listener.DisposeAsync();
        }
    }
}
