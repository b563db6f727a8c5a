using Mono.Cecil;

namespace RaftOrleans.Architecture.Tests;

/// <summary>A namespace says which project has a type. Only public types keep the namespaces that the manual shows.</summary>
public class NamespaceTests
{
    public static TheoryData<string> Projects => [.. Repository.Projects("src").Select(static project => project.Name)];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Every_internal_type_has_the_namespace_of_its_project(string project)
    {
        string assembly = Repository.Projects("src").Single(one => one.Name == project).Assembly;
        using ModuleDefinition module = ModuleDefinition.ReadModule(Path.Combine(AppContext.BaseDirectory, $"{assembly}.dll"));

        // The compiler and Orleans generate their types in other namespaces. A type that is local to its file has a '<' in its name.
        TypeDefinition[] written = [.. module.Types.Where(static type => type.Namespace.Split('.')[0] == "RaftOrleans" && type.Name[0] != '<')];

        Assert.NotEmpty(written);
        Assert.Empty(written.Where(type => !type.IsPublic && type.Namespace != project).Select(static type => type.FullName));
    }
}
