using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

/// <summary>The text of <c>--node</c>, and the commands that the console prints, in bash, PowerShell and cmd.</summary>
public sealed class NodeCommandTextTests
{
    [Theory]
    [InlineData(true, @"C:\Python312\python.exe .\my\node.py", @"C:\Python312\python.exe", @".\my\node.py")]
    [InlineData(true, @"""C:\Program Files\py.exe"" '\\server\my share\node.py'", @"C:\Program Files\py.exe", @"\\server\my share\node.py")]
    [InlineData(true, @"""\\server\share\node.exe"" ..\..\_data\ x", @"\\server\share\node.exe", @"..\..\_data\", "x")]
    [InlineData(true, @"py -c ""print(\""a\"")""", "py", "-c", "print(\"a\")")]
    [InlineData(false, @"C:\Python312\python.exe node.py", @"C:\Python312\python.exe", "node.py")]
    [InlineData(false, @"python3 my\ node\(1\).py a\\b", "python3", "my node(1).py", @"a\b")]
    public void Backslashes_of_paths_stay(bool isWindows, string line, params string[] words) =>
        Assert.Equal(words, CommandText.SplitProgram(line, isWindows));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Joined_words_split_into_the_same_words(bool isWindows)
    {
        string[] words = ["py", "", "my node.py", @"C:\O'Brien\", "say \"a\"", "{a", @"\\server"];

        Assert.Equal(words, CommandText.SplitProgram(CommandText.JoinProgram(words), isWindows));
    }

    [Fact]
    public void The_path_of_a_file_needs_no_inner_quotes()
    {
        using TemporaryDirectory directory = new();
        string program = Path.Combine(directory.Path, "O'Brien's node.exe");
        File.WriteAllText(program, "");

        Assert.Equal([program], CommandText.SplitProgram(program));
    }

    [Theory]
    [InlineData(true, "./node.exe", "./node.exe")]
    [InlineData(true, @"out\run-1.json", @"""out\run-1.json""")]
    [InlineData(false, "python3 'my node.py'", "\"python3 'my node.py'\"")]
    [InlineData(false, "it's $5", @"'it'\''s $5'")]
    [InlineData(true, "it's $5", "'it''s $5'")]
    public void Printed_words_get_quotes_that_the_shell_reads(bool isWindows, string word, string quoted) =>
        Assert.Equal(quoted, ShellWord.Quoted(word, isWindows));

    [Theory]
    [InlineData("python", "py.exe", @"my\raft", "py my/raft/node.py")]
    [InlineData("python", "python.exe", ".", "python node.py")]
    [InlineData("go", "", ".", "./node.exe")]
    [InlineData("rust", "", @"C:\my raft\", "'C:/my raft/node.exe'")]
    [InlineData("csharp", "", ".", "dotnet node/node.dll")]
    public void A_new_node_gets_the_programs_of_Windows(string language, string installed, string directory, string start)
    {
        NodeTemplate template = NodeTemplate.For(isWindows: true, file => file == installed).Single(one => one.Language == language);

        Assert.Equal(start, CommandText.JoinProgram(template.StartIn(directory)));
        Assert.Contains(CommandText.JoinProgram(template.StartIn(".")), template.Read(), StringComparison.Ordinal);
    }
}
