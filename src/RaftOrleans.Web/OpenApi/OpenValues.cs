using System.Text.Json;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace RaftOrleans.Web;

/// <summary>Describes the fields that have several JSON types, in a form that generators of clients understand.</summary>
internal static class OpenValues
{
    private const string NameOfNode = "A node's name is a string such as n1, or a number in a group with numbered nodes.";

    public static void DescribeOpenValues(this OpenApiOptions options)
    {
        // Generators turn a named schema into a class.
        options.CreateSchemaReferenceId = static type => IsJson(type.Type) ? null : OpenApiOptions.CreateDefaultSchemaReferenceId(type);
        options.AddSchemaTransformer(static (schema, context, _) =>
        {
            bool isList = (schema.Type & ~JsonSchemaType.Null) == JsonSchemaType.Array;
            if (NumberedAttribute.Of(context.JsonPropertyInfo) is { Kind: not NamesIn.Sentence })
            {
                AllowAny(schema.Items as OpenApiSchema ?? schema);
                schema.Description = $"{schema.Description} {NameOfNode}".TrimStart();
            }
            else if (IsJson(context.JsonTypeInfo.Type))
            {
                AllowAny(schema);
            }
            else if (isList)
            {
                // The framework leaves out the items of a list of any values, and generators then skip the list.
                schema.Items ??= new OpenApiSchema();
            }

            return Task.CompletedTask;
        });
    }

    /// <summary>NSwag refuses null for an empty schema, and takes one type of a list. Kiota turns such a list into a class.</summary>
    private static void AllowAny(OpenApiSchema schema)
    {
        schema.Type = null;
        schema.OneOf = [Null(), new OpenApiSchema { Not = Null() }];

        static OpenApiSchema Null() => new() { Type = JsonSchemaType.Null };
    }

    private static bool IsJson(Type type) => type == typeof(JsonElement) || type == typeof(JsonElement?);
}
