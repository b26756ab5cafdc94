namespace Lepton.Cli.Completion;

/// <summary>A completion script for PowerShell, which completes paths where the script offers nothing.</summary>
internal static class PowerShellScript
{
    public static string Of(CommandWords root)
    {
        var commands = root.All.Select(command => Entry(
            command.Path,
            command.Commands.Select(below => below.Name).Concat(command.Values)
                .Concat(command.Options.SelectMany(option => option.Names))));
        var options =
            from command in root.All
            from option in command.Options.Where(one => one.TakesValue)
            from name in option.Names
            group option.Values by name into same
            select Entry(same.Key, same.SelectMany(values => values).Distinct());
        return $$"""
            # PowerShell completion for lepton. Load it:  lepton completion powershell | Out-String | Invoke-Expression
            Register-ArgumentCompleter -Native -CommandName lepton, lepton.exe -ScriptBlock {
              param($word, $line, $cursor)
              $commands = [Collections.Hashtable]::new([StringComparer]::Ordinal)
              $values = [Collections.Hashtable]::new([StringComparer]::Ordinal)
            {{string.Join('\n', commands.Select(entry => $"  $commands{entry}"))}}
            {{string.Join('\n', options.Select(entry => $"  $values{entry}"))}}
              $path = ''; $last = ''
              foreach ($part in $line.CommandElements | Select-Object -Skip 1) {
                if ($part.Extent.EndOffset -ge $cursor) { break }
                $below = "$path $part".Trim()
                if (-not $values.Contains($last) -and $commands.Contains($below)) { $path = $below }
                $last = "$part"
              }
              if ($values.Contains($last)) { $offered = $values[$last] }
              else { $offered = $commands[$path] | Where-Object { $_.StartsWith('-') -eq $word.StartsWith('-') } }
              $offered | Where-Object { $_.StartsWith($word) }
            }

            """;
    }

    private static string Entry(string key, IEnumerable<string> words) =>
        $"['{key}'] = @({string.Join(", ", words.Select(word => $"'{word}'"))})";
}
