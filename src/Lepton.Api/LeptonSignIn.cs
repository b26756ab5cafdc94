using Lepton.Api.Guarding;
using Lepton.Api.SignIn;
using Lepton.Client;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Lepton.Api;

/// <summary>Lets nobody call the API without a key, and everybody only what their role may.</summary>
public static class LeptonSignIn
{
    /// <summary>
    /// To be called after all else has been registered: from then on an <see cref="ILepton"/> out of a request's services
    /// is asked in the name of whoever makes the request.
    /// </summary>
    public static IServiceCollection AddLeptonSignIn<TCallers>(this IServiceCollection services)
        where TCallers : class, ICallers
    {
        services.AddSingleton<ICallers, TCallers>();
        services.TryAddSingleton<ISignInNotes>(
            provider => new SignInNotes(provider.GetService<TimeProvider>() ?? TimeProvider.System));
        services.AddSingleton<SignInRequests>();
        services.AddScoped<CallerSlot>();
        services.AddScoped(provider => provider.GetRequiredService<CallerSlot>().Lepton);

        // AddAuthentication would also add data protection, which writes a key to ~/.aspnet. API keys need none.
        services.AddAuthenticationCore(options => options.DefaultScheme = KeyHandler.Bearer).AddWebEncoders();
        services.TryAddSingleton(TimeProvider.System);
        new AuthenticationBuilder(services)
            .AddScheme<AuthenticationSchemeOptions, KeyHandler>(KeyHandler.Bearer, null);
        services.AddSingleton<IAuthorizationHandler, RouteHandler>();
        services.AddAuthorizationBuilder().SetFallbackPolicy(new AuthorizationPolicy([new RouteHandler.Rule()], []));
        return services;
    }
}
