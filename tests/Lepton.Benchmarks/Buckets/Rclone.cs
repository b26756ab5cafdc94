using System.Globalization;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Buckets;

/// <summary>The peer, with its defaults. Each call returns the milliseconds of CPU that it took.</summary>
internal static class Rclone
{
    public static Task<double> Up(TestBucket bucket, string path, string key) => Copy(path, Remote(bucket, key));

    public static async Task<double> Down(TestBucket bucket, string key, string path)
    {
        var took = await Copy(Remote(bucket, key), path);
        File.Delete(path);
        return took;
    }

    private static string Remote(TestBucket bucket, string key) =>
        $":s3,provider=Minio,endpoint='{bucket.Endpoint}',access_key_id={TestBucket.AccessKey},"
        + $"secret_access_key='{TestBucket.SecretKey}':{TestBucket.Name}/{key}";

    private static async Task<double> Copy(string from, string to)
    {
        const string Timed =
            """TIMEFORMAT='%3U %3S'; { time rclone -q --config /dev/null copyto "$@" 2>&3; } 3>&2 2>&1""";
        var seconds = (await CommandResult.Of(["env", "LC_ALL=C", "bash", "-c", Timed, "bash", from, to])).OrThrow();
        return seconds.Split(' ').Sum(part => double.Parse(part, CultureInfo.InvariantCulture)) * 1000;
    }
}
