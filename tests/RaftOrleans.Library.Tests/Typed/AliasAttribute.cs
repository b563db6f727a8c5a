namespace Orleans;

/// <summary>Stands for the attribute of Orleans, which the product finds by its name. This project does without Orleans.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class AliasAttribute(string alias) : Attribute
{
    public string Alias => alias;
}
