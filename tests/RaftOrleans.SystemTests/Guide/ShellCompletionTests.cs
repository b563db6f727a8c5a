namespace RaftOrleans.SystemTests;

/// <summary>The lines of the manual make real shells complete the console.</summary>
[Tier(Tier.Long)]
public sealed class ShellCompletionTests
{
    private static readonly string Folder = RepositoryTop.OutputOf("RaftOrleans.Client");

    [ToolFact("bash")]
    public Task Bash_completes_what_follows_an_equals_sign() => AssertCompletesAsync("quorum-too-small", "bash", "--norc", "-c", $$"""
        PATH='{{Folder}}':$PATH; eval "$(raft completion bash)"
        COMP_LINE='raft fuzz --break=quorum-t'; COMP_POINT=${#COMP_LINE}
        $(complete -p raft | cut -d ' ' -f 5) raft quorum-t =; echo "${COMPREPLY[@]}"
        """);

    /// <summary>Only zsh's line editor can add matches, so a function stands in for that.</summary>
    [ToolFact("zsh")]
    public Task Zsh_completes_a_command() => AssertCompletesAsync("crash", "zsh", "-f", "-c", $$"""
        PATH='{{Folder}}':$PATH; autoload -Uz compinit; compinit -u -D; eval "$(raft completion zsh)"
        compadd() { [[ $1 == -- ]] && print -- ${@:2} }
        words=(raft help cras) CURRENT=3 PREFIX=cras; $_comps[raft]
        """);

    [ToolFact("fish")]
    public Task Fish_completes_a_scenario() => AssertCompletesAsync("figure-8-broken", "fish", "--no-config", "-c", $"""
        set PATH '{Folder}' $PATH; raft completion fish | source
        complete -C 'raft scenario run figure-8-b'
        """);

    private static async Task AssertCompletesAsync(string word, params string[] shell) =>
        Assert.Equal(word, (await TestProcess.SucceedAsync(shell)).Trim());
}
