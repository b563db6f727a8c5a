namespace RaftOrleans.Web.Tests;

/// <summary>One host for all tests of a class. They must leave the lab unchanged; other tests derive from <see cref="ApiTest"/>.</summary>
public class SharedApi : ApiTest;

/// <summary>A test whose requests change nothing.</summary>
public abstract class SharedApiTest<TApi>(TApi api) : IClassFixture<TApi>
    where TApi : SharedApi
{
    private protected FakeLab Lab => api.Lab;

    private protected ApiHost Host => api.Host;
}
