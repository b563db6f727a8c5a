using System.Net;
using System.Reflection;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Web;

internal sealed class ApiEndpoint(ApiHandler handler)
{
    private const string Held = "held";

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

            answer = await HandleAsync(call);
        }
        catch (OperationCanceledException) when (call.IsTimedOut)
        {
            throw new ApiException(
                StatusCodes.Status504GatewayTimeout,
                new Diagnostic($"there was no answer within {Duration.Format(call.Longest)}", await call.WhyTimedOutAsync()));
        }
        catch (ApiException failure) when (!failure.Members.ContainsKey(Held)
            && failure.Diagnostic is { Code: FailureCode.NoLeaderInTime or FailureCode.NoLeaderForReadInTime, Cause: var cause })
        {
            if (await call.WhyNoLeaderAsync() is not { } why)
            {
                throw;
            }

            throw failure.WithCause($"{cause}; {why}");
        }
        catch (ApiException failure) when (failure.Diagnostic is { } words && Diagnoses.IsUnanswered(words))
        {
            throw failure.With(await call.ExplainAsync(words));
        }
        catch (LabException failure) when (failure.Diagnostic is { } words && Diagnoses.IsUnanswered(words))
        {
            throw new LabException(failure.Reason, await call.ExplainAsync(words), failure);
        }

        await answer.ExecuteAsync(context);
    }

    /// <summary>Names a hold as the cause of any wait that has failed.</summary>
    private async Task<IResult> HandleAsync(ApiCall call)
    {
        try
        {
            return await handler(call);
        }
        catch (Exception failure) when (call.Http.IsAboutOneGroup && IsOfWait(failure, call))
        {
            if (await call.FindHoldAsync(call.GroupName) is not { } held)
            {
                throw;
            }

            if (failure is ApiException api)
            {
                throw api.WithCause(held).With(Held, true);
            }

            // A missing leader is no longer the reason, but an unknown outcome stays unknown.
            (LabFailure reason, Diagnostic message) = (((LabException)failure).Reason, Diagnostic.Of(failure));
            FailureCode code = reason == LabFailure.TimedOut ? message.Code : FailureCode.Other;
            throw new LabException(reason, message with { Cause = held, Code = code }, failure);
        }
    }

    private static bool IsOfWait(Exception failure, ApiCall call) => failure switch
    {
        ApiException { Status: StatusCodes.Status504GatewayTimeout } or LabException { Reason: LabFailure.TimedOut } => true,
        ApiException { Status: StatusCodes.Status503ServiceUnavailable } => call.HasWaited,
        LabException { Reason: LabFailure.Unavailable } => call.HasWaited,
        _ => false,
    };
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

    private static byte[] Decode(string target)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(target);
        return WebUtility.UrlDecodeToBytes(bytes, 0, bytes.Length);
    }
}
