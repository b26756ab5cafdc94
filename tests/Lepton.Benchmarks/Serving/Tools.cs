using System.Diagnostics;

namespace Lepton.Benchmarks.Serving;

/// <summary>Other people's programs that <c>serve</c> uses.</summary>
internal static class Tools
{
    public static void Require(params string[] programs)
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        var missing = programs.Where(program => !folders.Any(folder => File.Exists(Path.Combine(folder, program))));
        if (missing.FirstOrDefault() is { } name) throw new UsageException($"{name} is not on the PATH.");
    }

    /// <summary>Writes the file of an nginx with one process, and returns its command.</summary>
    public static string[] Nginx(string file, string servers)
    {
        var folders = ((string[])["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
            .Select(kind => $"{kind}_temp_path {file}.tmp;");
        File.WriteAllText(file, $$"""
            daemon off; master_process off; pid {{file}}.pid; error_log stderr;
            events { worker_connections 4096; }
            http { access_log off; keepalive_requests 10000000; {{string.Join(' ', folders)}} {{servers}} }
            """);
        return ["nginx", "-c", file];
    }

    /// <summary>Returns the command of a replica that answers each request with 200 bytes.</summary>
    public static string[] NginxReplica(string file)
    {
        Nginx(file, $"server {{ listen 127.0.0.1:PORT; return 200 {new string('a', 200)}; }}");
        return ["sh", "-c", """sed "s/PORT/$PORT/" "$0" >"$0.$PORT" && exec nginx -c "$0.$PORT" """, file];
    }

    public static Process Start(string[] command, int? port = null)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true };
        if (port is not null) start.Environment["PORT"] = $"{port}";
        return Process.Start(start)!;
    }

    public static double Median(this IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return sorted[sorted.Count / 2];
    }
}
