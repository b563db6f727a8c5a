using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;

namespace RaftOrleans.Web;

/// <summary>The OpenAPI document and the page that shows it.</summary>
internal static partial class ApiDescription
{
    private const string Token = "token";

    private const string PagePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; "
        + "frame-ancestors 'none'; base-uri 'none'; form-action 'none'";

    public static void AddApiDescription(this IServiceCollection services) =>
        services.AddOpenApi("v1", options =>
        {
            options.AddOperationTransformer(DescribeAsync);
            options.DescribeOpenValues();
            options.AddDocumentTransformer(static (document, _, _) =>
            {
                document.Info = new OpenApiInfo
                {
                    Title = "RaftOrleans",
                    Version = "v1",
                    Description =
                        "A laboratory for the Raft consensus algorithm: groups of nodes, what they replicate, and what breaks them. "
                        + "Flat routes apply to the group 'default'. Errors are problem details (RFC 9457).",
                };

                // Paths are appended to it, and begin with a slash (OpenAPI 3.1, Paths Object).
                foreach (OpenApiServer server in document.Servers ?? [])
                {
                    server.Url = server.Url?.TrimEnd('/');
                }

                DescribeToken(document);
                return Task.CompletedTask;
            });
        });

    public static void MapApiDescription(this IEndpointRouteBuilder routes)
    {
        routes.MapOpenApi("/openapi/{documentName}.json");
        RouteGroupBuilder page = routes.MapGroup("").ExcludeFromDescription();
        page.AddEndpointFilter(static (context, next) =>
        {
            context.HttpContext.Response.Headers.ContentSecurityPolicy = PagePolicy;
            return next(context);
        });
        page.MapSwaggerUI(ApiPaths.Page.TrimStart('/'), static options => options.IndexStream = static () => PageFile("docs.html"));
        page.MapGet(ApiPaths.Page + "/docs.js", static () => Results.Stream(PageFile("docs.js"), "text/javascript; charset=utf-8"));
    }

    private static Stream PageFile(string name) => typeof(ApiDescription).Assembly.GetManifestResourceStream($"Page.{name}")!;

    /// <summary>A host without a token ignores the header, so one client serves both kinds of host.</summary>
    private static void DescribeToken(OpenApiDocument document)
    {
        document.AddComponent<IOpenApiSecurityScheme>(Token, new OpenApiSecurityScheme
        {
            Type = SecuritySchemeType.Http,
            Scheme = "bearer",
            Description = "The setting Http:Token. A host without it needs none.",
        });
        document.Security = [new() { [new OpenApiSecuritySchemeReference(Token, document)] = [] }];
    }

    // The generator takes parameters from a method's signature, which all routes share; here they come from the route's pattern and metadata.
    private static Task DescribeAsync(
        OpenApiOperation operation, OpenApiOperationTransformerContext context, CancellationToken cancellation)
    {
        string path = context.Description.RelativePath ?? "";
        IList<object> metadata = context.Description.ActionDescriptor.EndpointMetadata;

        // The generator prefers the documentation of the method, which is one and the same for all routes.
        operation.Summary = metadata.OfType<IEndpointSummaryMetadata>().LastOrDefault()?.Summary;
        operation.OperationId = OperationId(context.Description.HttpMethod, path);
        if (metadata.Contains(ApiEndpoint.Method))
        {
            DescribeOtherFailures(operation.Responses!);
        }

        if ($"/{path}" is ApiPaths.Live or ApiPaths.Ready)
        {
            operation.Security = [];
            operation.Responses?.Remove("401");
        }

        operation.Parameters ??= [];
        foreach (Match match in PathParameter().Matches(path))
        {
            string name = match.Groups["name"].Value;
            Describe(operation, ParameterLocation.Path, name, name switch
            {
                "group" => "The group's name.",
                "node" => "The node: n1 or 1, n2 or 2, and so on.",
                "session" => "The session: the number returned when it was opened.",
                _ => "The key; a slash may be written as it is.",
            });
        }

        foreach (QueryDescription query in metadata.OfType<QueryDescription>())
        {
            Describe(operation, ParameterLocation.Query, query.Name, query.Meaning);
        }

        return Task.CompletedTask;
    }

    /// <summary>The guards, the timeout and a missing group can fail any route. All answer as for a wrong request.</summary>
    private static void DescribeOtherFailures(OpenApiResponses responses) =>
        responses["default"] = new OpenApiResponse { Description = "Any other failure", Content = responses["400"].Content };

    private static void Describe(OpenApiOperation operation, ParameterLocation location, string name, string meaning)
    {
        if (operation.Parameters!.Any(parameter => parameter.Name == name && parameter.In == location))
        {
            return;
        }

        operation.Parameters!.Add(new OpenApiParameter
        {
            Name = name,
            In = location,
            Required = location == ParameterLocation.Path,
            Description = meaning,
            Schema = new OpenApiSchema { Type = JsonSchemaType.String },
        });
    }

    private static string OperationId(string? method, string path) =>
        $"{method?.ToLowerInvariant()}_{NotAWord().Replace(path, "_").Trim('_')}";

    [GeneratedRegex(@"\{\**(?<name>\w+)\}", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex PathParameter();

    [GeneratedRegex(@"\W+", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex NotAWord();
}
