namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>Each case changes the facts of a plain restart of the silo 'one', beside 'two' and 'three'.</summary>
public sealed class IdentityJudgeTests
{
    private static readonly Guid Cluster = new("11111111-0000-0000-0000-000000000000"), Other = new("22222222-0000-0000-0000-000000000000");
    private static readonly Guid Log = new("33333333-0000-0000-0000-000000000000");
    private static readonly SiloSigns Open = new(true, false, false), Writes = new(true, true, false), Ended = new(false, false, true), Mute = new(true, false, true);

    private static readonly IdentityRecord One = new()
    {
        Service = "shop",
        ClusterId = "blue",
        Silo = "one",
        Address = "a:1",
        Log = Log,
        Places = ["a:0", "b:0", "c:0"],
    };

    private static readonly IdentityFacts Restart = new(One, One with { Cluster = Cluster })
    {
        Directory = "data",
        HasDisks = true,
        IsBoundToCluster = true,
        Shared = One with { Cluster = Cluster },
        NameOfLog = "one",
        LogOfName = Log,
        Listed = [Silo("two", Open), Silo("three", Open)],
    };

    private static readonly IdentityFacts Empty = Restart with { Own = One with { Log = Other }, Files = new(), HasDisks = false, NameOfLog = null };
    private static readonly IdentityFacts Moved = Restart with { Own = One with { Address = "x:1", Places = ["x:0", "y:0", "z:0"] } };
    private static readonly IdentityFacts Green = Restart with { Own = One with { ClusterId = "green" } };
    private static readonly IdentityFacts Released = Restart with { Files = new() { Cluster = Cluster }, Shared = new() { Cluster = Cluster }, LogOfName = default };

    private static readonly Dictionary<string, IdentityFacts> Legitimate = new()
    {
        ["a restart"] = Restart,
        ["a restart before the others have noticed"] = Restart with { Listed = [Silo("one", Ended), Silo("two", Open)] },
        ["a replaced disk"] = Empty,
        ["a replaced disk where founding is forbidden"] = Empty with { AllowsFounding = false },
        ["one changed address"] = Restart with { Own = One with { Address = "x:1", Places = ["x:0", "b:0", "c:0"] } },
        ["appended members"] = Restart with { Shared = Restart.Shared! with { Places = ["a:0"] } },
        ["new addresses for all"] = Moved with { Listed = [Silo("one", Ended), Silo("two", Ended), Silo("three", Ended)] },
        ["new addresses, and another program on an old one"] = Moved with { Listed = [Silo("one", Mute), Silo("two", Ended), Silo("three", Ended)] },
        ["moved seats, with one silo stalled"] = Moved with { Listed = [Silo("two", Open), Silo("three", Writes)] },
        ["a new name"] = Restart with { Own = One with { Silo = "first" }, LogOfName = default, Listed = [Silo("one", Ended)] },
        ["an old disk that returns"] = Restart with { LogOfName = Other },
        ["the next deployment"] = Green with { Listed = [Silo("two", Ended)] },
        ["a renamed service"] = Restart with { Own = One with { Service = "store" }, FormerService = "shop" },
        ["an upgrade beside old silos"] = Released with { Listed = [Silo("two", Writes), Silo("three", Open)] },
        ["data without a mark where founding is forbidden"] = Restart with { Files = new(), Shared = new(), AllowsFounding = false, Listed = [] },
        ["a lone silo that joins"] = Restart with { Files = One },
        ["a silo without files and a shared name"] = Empty with { Own = One with { Log = default }, Listed = [Silo("one", Writes)] },
        ["another clustering"] = Restart with { Own = One with { Places = [] }, Files = One, IsBoundToCluster = false },
    };

    private static readonly Dictionary<string, IdentityFacts> Undecided = new()
    {
        ["its name at an open port"] = Restart with { Listed = [Silo("one", Open)] },
        ["its name at an unreached port"] = Restart with { Listed = [Silo("one", default)] },
        ["its earlier process stops"] = Restart with { Listed = [Silo("one", Writes) with { IsActive = false }] },
        ["open ports of another deployment"] = Green,
        ["another deployment without a founding silo"] = Green with { LacksSeat = true, Listed = [] },
        ["open ports in moved data"] = Moved,
        ["open ports in data of a released version"] = Released,
    };

    private static readonly Dictionary<string, (string Rule, IdentityFacts Facts, string Message)> Slips = new()
    {
        ["files of another service"] = ("service", Restart with { Own = One with { Service = "test" }, Shared = null }, "'test', but the data in data .* 'shop'.*FormerServiceId=shop"),
        ["a cluster of another service"] = ("service", Empty with { Own = One with { Service = "test" } }, "'test', but the data of its cluster .* 'shop'"),
        ["files of another cluster"] = ("cluster", Restart with { Shared = One with { Cluster = Other } }, @"'blue' \(ID 11111111\).*\(ID 22222222\). Give it"),
        ["lost shared data"] = ("cluster", Restart with { Shared = new(), Listed = [] }, "ID 11111111.*has lost its shared data"),
        ["forgotten members"] = ("cluster", Restart with { IsBoundToCluster = false, Shared = null }, "ID 11111111.* neither Raft:Members nor Raft:Cluster.*raft recover"),
        ["a missing volume"] = ("founding", Empty with { Shared = new(), AllowsFounding = false, Listed = [] }, "Raft:AllowFounding is false. Mount"),
        ["a running name"] = ("name", Empty with { Listed = [Silo("one", Writes)] }, "its name .* 'one', which runs at one:1; this is 'one' at a:1.*new name"),
        ["a running name behind a firewall"] = ("name", Empty with { Listed = [Silo("one", Writes with { IsOpen = false })] }, "which runs at one:1"),
        ["a running log"] = ("name", Restart with { Own = One with { Silo = "clone" }, Listed = [Silo("one", Writes)] }, "data belongs to the silo 'one', which runs .* 'clone'"),
        ["swapped directories"] = ("name", Restart with { NameOfLog = "two", LogOfName = Other, Listed = [] }, @"'two' \(log 3333.* 'one', whose data is the log 2222.*Raft:Name"),
        ["another deployment"] = ("deployment", Green with { Listed = [Silo("two", Writes)] }, "'green', but .* 'blue', whose silo 'two' runs at two:1.*own Raft:Members"),
        ["a copy of a running founder"] = ("copy", Moved with { Shared = null, OriginalAt = "a:0" }, "copy of that of 'one'.* at a:0 .* at x:1.*restore a backup"),
        ["a copy of a running list"] = ("copy", Moved with { Listed = [Silo("two", Mute), Silo("three", Mute)] }, "x:0, y:0, z:0 is a copy.*'two' at two:1.*restore a backup"),
    };

    public static TheoryData<string> LegitimateCases => [.. Legitimate.Keys];

    public static TheoryData<string> UndecidedCases => [.. Undecided.Keys];

    public static TheoryData<string> SlipCases => [.. Slips.Keys];

    [Theory]
    [MemberData(nameof(LegitimateCases))]
    public void A_legitimate_start_is_admitted(string name) => Assert.Equal(default, IdentityJudge.Judge(Legitimate[name], IdentityRules.Correct));

    [Theory]
    [MemberData(nameof(UndecidedCases))]
    public void A_silo_waits_while_the_facts_prove_nothing(string name) =>
        Assert.True(IdentityJudge.Judge(Undecided[name], IdentityRules.Correct) is { Refusal: null, Wait: not null });

    [Theory]
    [MemberData(nameof(SlipCases))]
    public void A_slip_is_refused_by_its_rule_with_both_identities_and_the_remedy(string name)
    {
        (string rule, IdentityFacts facts, string message) = Slips[name];

        Assert.Matches(message, IdentityJudge.Judge(facts, IdentityRules.Correct).Refusal);
        Assert.Equal(default, IdentityJudge.Judge(facts, new Without(rule)));
    }

    [Fact]
    public void A_usual_start_looks_at_no_other_silo() => Assert.Empty(IdentityJudge.Suspects(Restart, IdentityRules.Correct));

    private static ListedSilo Silo(string name, SiloSigns signs) => new(name, $"{name}:1", "blue", IsActive: true) { Signs = signs };

    private sealed class Without(string rule) : IdentityRules
    {
        public override bool ChecksService => rule != "service";

        public override bool ChecksCluster => rule != "cluster";

        public override bool ChecksFounding => rule != "founding";

        public override bool ChecksName => rule != "name";

        public override bool ChecksClusterId => rule != "deployment";

        public override bool ChecksCopies => rule != "copy";
    }
}
