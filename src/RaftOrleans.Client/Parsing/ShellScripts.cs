namespace RaftOrleans.Client;

/// <summary>
/// The scripts that complete <c>raft</c> in shells. They know no command: each hands its line to <c>raft completion --line</c>, so a
/// saved script stays right after an upgrade. Where that offers nothing, the shell completes file names.
/// </summary>
internal static class ShellScripts
{
    private const string Bash = """
        # Completes raft in bash. Add this to ~/.bashrc: eval "$(raft completion bash)"
        _raft() {
          local line=${COMP_LINE:0:COMP_POINT} candidate
          local word=${line##*[[:space:]]}
          # bash replaces only what follows an = or a colon.
          local head=${word%"$2"}
          COMPREPLY=()
          while IFS= read -r candidate; do
            candidate=${candidate%$'\r'}
            COMPREPLY+=("${candidate#"$head"}")
          done < <("${1/#\~/$HOME}" completion --line "$line" 2>/dev/null)
          if [[ ${COMPREPLY[0]-} == *= ]]; then compopt -o nospace 2>/dev/null; fi
        }
        complete -o default -F _raft raft
        """;

    private const string Zsh = """
        #compdef raft
        # Completes raft in zsh. Add this to ~/.zshrc: eval "$(raft completion zsh)"
        _raft() {
          local -a found
          found=(${(f)"$(${~words[1]} completion --line "${words[1,CURRENT-1]} $PREFIX" 2>/dev/null)"})
          if (( $#found )); then
            compadd -S '' -- ${(M)found:#*=}
            compadd -- ${found:#*=}
            return 0
          fi
          _files
        }
        if [[ $funcstack[1] == _raft ]]; then
          _raft "$@"
        else
          (( $+functions[compdef] )) || { autoload -Uz compinit && compinit }
          compdef _raft raft
        fi
        """;

    private const string Fish = """
        # Completes raft in fish. Add this to ~/.config/fish/config.fish: raft completion fish | source
        function __raft_complete
            set -l words (commandline -opc)
            set -l word (commandline -ct)
            set -l program (string replace -r '^~' $HOME -- $words[1])
            set -l found ($program completion --line "$words $word" 2>/dev/null)
            if set -q found[1]
                printf '%s\n' $found
            else
                __fish_complete_path "$word"
            end
        end
        complete -c raft -f -a '(__raft_complete)'
        """;

    private const string PowerShell = """
        # Completes raft in PowerShell. Add this to $PROFILE: raft completion powershell | Out-String | Invoke-Expression
        Register-ArgumentCompleter -Native -CommandName raft, raft.exe -ScriptBlock {
            param($wordToComplete, $commandAst, $cursorPosition)
            $length = $cursorPosition - $commandAst.Extent.StartOffset
            $line = $commandAst.Extent.Text.PadRight($length).Substring(0, $length)
            # PowerShell replaces only what follows a comma.
            $head = ($line -split '\s')[-1].LastIndexOf(',') + 1
            if ($wordToComplete.Contains(',')) { $head = 0 }
            & $commandAst.GetCommandName() completion --line $line 2>$null | ForEach-Object {
                $word = $_.Substring($head)
                [System.Management.Automation.CompletionResult]::new($word, $word, 'ParameterValue', $word)
            }
        }
        """;

    private static readonly (string Shell, string Script)[] All =
        [("bash", Bash), ("zsh", Zsh), ("fish", Fish), ("powershell", PowerShell)];

    public static IEnumerable<string> Shells => All.Select(static one => one.Shell);

    public static string Of(string shell) => All.Single(one => one.Shell == shell).Script.ReplaceLineEndings("\n");
}
