using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Web;

internal sealed class ApiEndpoint(ApiHandler handler)
{
    private ApiServices? _services;

    /// <summary>The method that the description of the API reads: it lists only endpoints that have one.</summary>
    public static MethodInfo Method { get; } = typeof(ApiEndpoint).GetMethod(nameof(InvokeAsync))!;

    public async Task InvokeAsync(HttpContext context)
    {
        using ApiCall call = new(context, _services ??= context.RequestServices.GetRequiredService<ApiServices>());
        IResult answer;
        try
        {
            RequestAddress.Check(context);
            RequestNames.CheckQuery(context);
            if (!HttpMethods.IsPost(context.Request.Method) && !HttpMethods.IsPatch(context.Request.Method)
                && context.Features.Get<IHttpRequestBodyDetectionFeature>() is not { CanHaveBody: false })
            {
                // These routes have no body. A body with fields asks for something that would not happen.
                await call.BodyAsync<NoRequest>(isOptional: true);
            }

            if (context.IsAboutOneGroup)
            {
                context.HasNumberedNodes = await NumberedNodes.AreInAsync(call.Group, call.Ended);
            }

            answer = await handler(call);
        }
        catch (OperationCanceledException) when (call.IsTimedOut)
        {
            throw new ApiException(
                StatusCodes.Status504GatewayTimeout,
                $"no answer within {Duration.Format(call.Longest)}{await call.WhyTimedOutAsync()}");
        }

        await answer.ExecuteAsync(context);
    }
}

internal delegate Task<IResult> ApiHandler(ApiCall call);

/// <summary>Checks that an address is text. The server does not decode other bytes, so a key would be called <c>%FF</c>.</summary>
internal static class RequestAddress
{
    /// <summary>Checks the address of a request.</summary>
    /// <exception cref="ApiException">Its percent signs stand for bytes that are no text.</exception>
    public static void Check(HttpContext context)
    {
        string target = context.Features.Get<IHttpRequestFeature>()?.RawTarget ?? "";
        if (target.Contains('%', StringComparison.Ordinal) && !Utf8.IsValid(Decode(target)))
        {
            throw ApiException.Invalid("address", "the address is not text: its percent signs stand for bytes that are not UTF-8");
        }
    }

    private static ReadOnlySpan<byte> Decode(string target)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(target);
        int length = 0;
        for (int i = 0; i < bytes.Length; i++)
        {
            bool isEscape = bytes[i] == '%' && i + 2 < bytes.Length && char.IsAsciiHexDigit((char)bytes[i + 1]) && char.IsAsciiHexDigit((char)bytes[i + 2]);
            bytes[length++] = isEscape
                ? byte.Parse(bytes.AsSpan(i + 1, 2), NumberStyles.HexNumber, CultureInfo.InvariantCulture)
                : bytes[i];
            i += isEscape ? 2 : 0;
        }

        return bytes.AsSpan(0, length);
    }
}
