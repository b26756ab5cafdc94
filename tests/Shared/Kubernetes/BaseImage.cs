using System.Runtime.InteropServices;

namespace Lepton.Tests.Shared;

/// <summary>Stands in for Microsoft's image of ASP.NET Core, with the runtime and programs of this machine.</summary>
internal static class BaseImage
{
    /// <summary>Takes the folder of the runtime, the root to fill and the archive to write.</summary>
    private const string Collect = """
        runtime=${1%/} root=$2
        version=${runtime##*/} dotnet=${runtime%/shared/*}
        mkdir -p "$root"/{etc,tmp,usr/bin,usr/share/dotnet}
        chmod 1777 "$root/tmp"
        ln -s usr/bin "$root/bin"
        ln -s ../share/dotnet/dotnet "$root/usr/bin"
        printf '%s\n' root:x:0:0::/root:/bin/sh app:x:1654:1654::/home/app:/bin/sh >"$root/etc/passwd"
        printf '%s\n' root:x:0: app:x:1654: >"$root/etc/group"
        (cd "$dotnet" && cp -RL --parents dotnet host shared/Microsoft.{NETCore,AspNetCore}.App/"$version" \
          "$root/usr/share/dotnet")
        programs=$(type -P sh sleep grep rm setpriv getent test true cat echo env id ls mkdir touch)
        cp -L $programs "$root/usr/bin"
        ldd $programs "$dotnet/dotnet" "$runtime"/*.so "$(type -P openssl)" |
          grep -oP '(^\s|=> )\K/\S+' | grep -v "^$dotnet" | sort -u | xargs cp -L --parents -t "$root"
        # The image's user is not root, and the caller's umask may be strict.
        chmod -R a+rX "$root"
        tar -cf "$3" -C "$root" .
        rm -r "$root"
        """;

    /// <summary>With these the test command makes programs start sooner. Benchmarks do not set them.</summary>
    private static readonly string[] s_tuning =
        ["DOTNET_TC_QuickJit", "DOTNET_TC_CallCountThreshold", "DOTNET_gcServer", "DOTNET_gcConcurrent"];

    /// <summary>Puts it into the registry, and returns its name.</summary>
    public static async Task<string> Make(TinyRegistry registry)
    {
        var tar = registry.NewFile();
        var runtime = RuntimeEnvironment.GetRuntimeDirectory();
        (await CommandResult.Of(["bash", "-ec", Collect, "bash", runtime, registry.NewFile(), tar])).OrThrow();
        string[] variables =
        [
            "PATH=/usr/bin", "ASPNETCORE_HTTP_PORTS=8080", "DOTNET_RUNNING_IN_CONTAINER=true",
            .. from name in s_tuning
               let value = Environment.GetEnvironmentVariable(name)
               where value is not null
               select $"{name}={value}",
        ];
        return await registry.Publish("base", tar, new { Env = variables });
    }
}
