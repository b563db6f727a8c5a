using System.Collections;
using Microsoft.Extensions.Configuration;

namespace RaftOrleans.Silo.Tests;

public sealed class SettingsEnvironmentTests
{
    [Fact]
    public void Variables_with_the_prefix_become_settings_and_say_where_they_come_from()
    {
        IConfigurationRoot raw = Read(("RAFT_Http__Port", "1"), ("raft_seed", "2"), ("RAFT_WORDL", "x"), ("PATH", "/bin"), ("RAFTING", "x"));

        Assert.Equal(
            [("Http:Port", "1", "RAFT_Http__Port"), ("seed", "2", "raft_seed"), ("WORDL", "x", "RAFT_WORDL")],
            raw.All().Select(setting => (setting.Key, setting.Value, setting.Source)));
    }

    [Fact]
    public void Variables_of_other_programs_are_left_alone() =>
        Assert.Empty(Read(("RAFT_SERVER", "x"), ("RAFT_SECRET", "x"), ("RAFT_TLS_CA", "x"), ("RAFT_HOME", "x"), ("RAFT_", "x")).All());

    [Theory]
    [InlineData("RAFT_Http_Token", "RAFT_Http__Token")]
    [InlineData("RAFT_HTTP_PORT", "RAFT_HTTP__PORT")]
    [InlineData("RAFT_Http_AllowedHosts_0", "RAFT_Http__AllowedHosts__0")]
    [InlineData("RAFT_Raft_Data", "RAFT_Raft__Data")]
    [InlineData("RAFT_Groups_0_Nodes", "RAFT_Groups__0__Nodes")]
    [InlineData("RAFT_Groups_12_Name", "RAFT_Groups__12__Name")]
    [InlineData("RAFT_Raft_Members_2", "RAFT_Raft__Members__2")]
    [InlineData("RAFT_Orleans_ServiceId", "RAFT_Orleans__ServiceId")]
    [InlineData("RAFT_Orleans__Endpoints_SiloPort", "RAFT_Orleans__Endpoints__SiloPort")]
    [InlineData("RAFT_Orleans_Clustering_ProviderType", "RAFT_Orleans__Clustering__ProviderType")]
    [InlineData("RAFT_Orleans__Clustering_ProviderType", "RAFT_Orleans__Clustering__ProviderType")]
    [InlineData("RAFT_ConnectionStrings_raft", "RAFT_ConnectionStrings__raft")]
    [InlineData("RAFT_ConnectionStrings_my_db", "RAFT_ConnectionStrings__my_db")]
    [InlineData("RAFT_Logging_LogLevel_Default", "RAFT_Logging__LogLevel__Default")]
    [InlineData("Raft__Secret", "RAFT_Raft__Secret")]
    public void A_variable_that_looks_like_a_setting_gets_a_warning_unless_the_right_one_is_set(string variable, string meant)
    {
        Assert.Equal(
            [$"the host ignores the variable {variable}; name it {meant} if it is meant for the host"],
            IgnoredVariables.Warnings(new Hashtable { [variable] = "x" }));
        Assert.Empty(IgnoredVariables.Warnings(new Hashtable { [variable] = "x", [meant] = "y" }));
    }

    [Theory]
    [InlineData("RAFT_CLUSTER_ID")]
    [InlineData("RAFT_NODE_DIRECTORY")]
    [InlineData("RAFT_HTTP_SERVICE_HOST")]
    [InlineData("RAFT_ORLEANS_SERVICE_HOST")]
    [InlineData("RAFT_GROUPS_PORT")]
    [InlineData("RAFT_RAFT_SERVICE_HOST")]
    [InlineData("RAFT_LOGGING_SERVICE_HOST")]
    [InlineData("RAFT_ConnectionStrings__my_db")]
    [InlineData("RAFT_Orleans__GrainStorage__my_store__ProviderType")]
    [InlineData("RAFT_")]
    [InlineData("RAFT_SEED")]
    [InlineData("RAFT_Http__Port")]
    public void Other_variables_get_no_warning(string variable) =>
        Assert.Empty(IgnoredVariables.Warnings(new Hashtable { [variable] = "x" }));

    private static IConfigurationRoot Read(params (string Name, string Value)[] variables)
    {
        Hashtable environment = [];
        foreach ((string name, string value) in variables)
        {
            environment[name] = value;
        }

        return Given.Root(SettingsProvider.Of(environment));
    }
}
