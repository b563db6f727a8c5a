namespace RaftOrleans.Lab.Tests;

internal static class KnownFigures
{
    public static Figure Named(string name) => FigureCatalog.All.Single(figure => figure.Name == name);
}
