namespace RaftOrleans.Client;

/// <summary>What the compiler tells programs that use an obsolete type.</summary>
internal static class Replaced
{
    public const string Client = "Call the REST API with a client generated from its OpenAPI document, or use the package RaftOrleans.";

    public const string Model = "This type gets no new fields. The host's OpenAPI document describes the requests and answers.";
}
