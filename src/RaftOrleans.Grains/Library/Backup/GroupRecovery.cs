namespace RaftOrleans.Grains;

/// <summary>Sorts the copies of one group into histories, chooses one of these, and joins its copies.</summary>
/// <param name="record">The latest record of the group that has survived, or null.</param>
/// <param name="preferred">The <see cref="NodeRemains.Source"/> whose history the operator wants, or null.</param>
internal sealed class GroupRecovery(string name, GroupRecord? record, IReadOnlyList<SurvivingDirectory> directories, string? preferred)
{
    /// <summary>Whether a group without a record was deleted, as far as the files know.</summary>
    public bool HasList { get; init; }

    /// <summary>Whether damage may have taken a part of the chosen history.</summary>
    public bool IsDamaged { get; private set; }

    public List<string> Losses { get; } = [];

    /// <summary>The copies that a restore or a later snapshot has replaced.</summary>
    public List<string> Unused { get; } = [];

    /// <param name="copies">Of one history.</param>
    public static (SurvivingCopy? Copy, IReadOnlyList<string> Losses) Join(List<NodeRemains> copies, bool hasDocuments)
    {
        if (copies.TrueForAll(static node => node.Intact is not null))
        {
            List<SurvivingCopy> intact = copies.ConvertAll(static node => new SurvivingCopy(NodeId.None, node.Place, node.Intact!));
            return (SurvivingCopies.Choose(intact, BackupRules.Correct), []);
        }

        GroupSalvage salvage = GroupSalvage.Of(copies, hasDocuments || copies.Exists(static node => node.HasStore));
        return (salvage.Disk is null ? null : new SurvivingCopy(NodeId.None, salvage.Place, salvage.Disk), salvage.Losses);
    }

    /// <exception cref="LabException">The directories use different histories, and nothing says which is the present one.</exception>
    public SurvivingGroup Run(IReadOnlyList<NodeRemains> copies)
    {
        List<List<NodeRemains>> histories = Sort(copies.Where(static node => node.HasData));
        List<NodeRemains> chosen = Choose(histories) ?? [];
        GroupSpecification? group = SpecificationOf(LifeOf(chosen));
        bool hasDocuments = group is null
            ? name is ClusterView.Founders or ProviderNames.RemindersGroup || FileDisks.IsOfStorage(name)
            : group.StateMachine == StateMachineRegistry.Documents;

        // A log with gaps may have had a node of which nothing is left.
        IEnumerable<NodeRemains> vanished = directories
            .Where(one => one.Files.HasGaps && !copies.Any(node => node.Place == one.Place && (node.HasData || !node.MayBeLonger)))
            .Select(one => new NodeRemains(name, one.Place) { MayBeLonger = true });
        (SurvivingCopy? copy, IReadOnlyList<string> losses) = Join([.. chosen, .. vanished], hasDocuments);
        IsDamaged = losses.Count > 0;
        Losses.AddRange(copy is null ? [] : losses);
        if (copy is not null)
        {
            ListDoubts(chosen, copy);
        }

        histories.FindAll(other => other != chosen).ForEach(other => ListOther(other, chosen));
        return new SurvivingGroup(name, group, copy) { Life = LifeOf(chosen), HasLosses = copy is null || Losses.Count > 0 };
    }

    private static long LifeOf(List<NodeRemains> history) =>
        history.Find(static node => node.Life != Coverage.UnknownLife)?.Life ?? Coverage.UnknownLife;

    private static Cover Covers(GroupRecord group, long life) => Coverage.Of(group.History, new CopyMark(life));

    private static bool Outranks(LogPosition end, NodeRemains node) =>
        BackupRules.Correct.RankOf(end).CompareTo(BackupRules.Correct.RankOf(node.Mark.Last)) > 0;

    private static NodeRemains LongestOf(List<NodeRemains> history) => history.MaxBy(static node => node.Reach)!;

    /// <summary>Whether a copy has all writes of another. Past a snapshot, the past of their directories decides.</summary>
    private Cover Holds(NodeRemains holder, NodeRemains copy)
    {
        Cover cover = Coverage.ByContent(holder.History, copy.Mark);
        return cover == Cover.Unknown ? DirectoryOf(holder).SharesPastWith(DirectoryOf(copy)) : cover;
    }

    /// <summary>Whether two copies are of one history.</summary>
    private Cover Compare(NodeRemains one, NodeRemains other)
    {
        bool haveParted = DirectoryOf(one).SharesPastWith(DirectoryOf(other)) == Cover.No
            && Holds(one, other) != Cover.Yes && Holds(other, one) != Cover.Yes;
        return haveParted ? Cover.No : CopyComparison.Of(one, other);
    }

    private Cover Compare(List<NodeRemains> one, List<NodeRemains> other)
    {
        Cover[] pairs = [.. one.SelectMany(_ => other, Compare)];
        return pairs.Contains(Cover.No) ? Cover.No : pairs.FirstOrDefault(static pair => pair == Cover.Yes, Cover.Unknown);
    }

    /// <summary>The copies in use go first, so that one which is set aside cannot draw them into its history.</summary>
    private List<List<NodeRemains>> Sort(IEnumerable<NodeRemains> copies)
    {
        List<List<NodeRemains>> histories = [];
        foreach (NodeRemains copy in copies.OrderByDescending(node => (node.Source == preferred, IsInUse(node), node.Reach)))
        {
            if (histories.Find(history => Compare(history, [copy]) == Cover.Yes && !Overrules(copy, history)) is not { } own)
            {
                histories.Add(own = []);
            }

            own.Add(copy);
        }

        return histories;
    }

    /// <summary>Whether a copy would take writes from the preferred one, as a later leader does.</summary>
    private bool Overrules(NodeRemains copy, List<NodeRemains> history)
    {
        IEnumerable<LogPosition> ends = copy.Runs.SelectMany(static run => run.TakeLast(1)).Select(static entry => entry.Position);
        return copy.Source != preferred && history.Exists(node => node.Source == preferred
            && ends.Append(copy.Committed).Any(end => Outranks(end, node)) && Holds(copy, node) != Cover.Yes);
    }

    private List<NodeRemains>? Choose(List<List<NodeRemains>> histories)
    {
        List<List<NodeRemains>> ranked = [.. histories.OrderByDescending(history => (
            history.Exists(node => node.Source == preferred),
            IsRecorded(history),
            history.Exists(IsInUse),
            IsReplaced(history),
            LongestOf(history).Reach,
            history.Exists(static node => node.Intact is not null)))];
        if (ranked.Count == 0 || ranked[0].Exists(node => node.Source == preferred))
        {
            return ranked.FirstOrDefault();
        }

        // The data of a deleted group must not return from a place that its silo has left behind.
        ranked.RemoveAll(history => IsDeleted(history) && !history.Exists(node => IsInUse(node) && !IsOutdated(node)));
        foreach (List<NodeRemains> rival in ranked.Count == 0 ? [] : histories.FindAll(other => other != ranked[0] && !IsReplaced(other)))
        {
            if (rival.Find(node => IsInUse(node) && !ranked[0].Exists(own => own.Place == node.Place)) is { } used
                && Compare(ranked[0], rival) == Cover.No)
            {
                throw new LabException(
                    LabFailure.Invalid,
                    $"'{LongestOf(ranked[0]).Source}' and '{used.Source}' have different histories of group '{name}'. The group was"
                        + " created again or restored, or older files were put back. Name the one with the present data with --prefer");
            }
        }

        return ranked.FirstOrDefault();
    }

    private void ListDoubts(List<NodeRemains> chosen, SurvivingCopy copy)
    {
        CopyHistory saved = CopyHistory.Of(LifeOf(chosen), copy.Disk.Snapshot?.Last ?? default, [[.. copy.Image.Entries]]);
        IEnumerable<NodeRemains> reached = chosen.Where(node => !IsDamaged || Outranks(copy.Image.Last, node));
        if (reached.FirstOrDefault(node => Coverage.Of(saved, node.Mark) == Cover.No) is { } overruled)
        {
            Losses.Add($"the last writes in {overruled.Source}, up to entry {overruled.Mark.Last.Index}, are left out, because another copy"
                + " overrules them. They were acknowledged only if older files were put back. To take them, name it with --prefer");
        }

        foreach (NodeRemains older in chosen.Where(node => node.Place != copy.Place && node.Mark.Last.Index < saved.Base.Index))
        {
            if (!chosen.Exists(holder => holder != older && Holds(holder, older) == Cover.Yes))
            {
                // The silo has kept such a log because it may have acknowledged writes that the cluster lacks.
                List<string> lines = DirectoryOf(older).IsSetAside ? Losses : Unused;
                lines.Add($"the data in {older.Source}, up to entry {older.Reach}, is left out, because a later snapshot replaces it."
                    + " It has other writes only if older files were put back. To take it instead, name it with --prefer");
            }
        }

        if (IsDeleted(chosen))
        {
            Losses.Add($"its data from {copy.Place} may be that of a deleted group, because the list of groups does not know it");
        }
        else if (IsReplaced(chosen) && record is { Restore.IsDone: true })
        {
            Losses.Add($"its data from {copy.Place} is from before a restore");
        }
    }

    private void ListOther(List<NodeRemains> other, List<NodeRemains> chosen)
    {
        NodeRemains longest = LongestOf(other);
        string what = $"the data in {longest.Source}, up to entry {longest.Reach}, is left out";
        if (IsReplaced(other) && IsRecorded(chosen) && !other.Exists(node => DirectoryOf(node).IsSetAside))
        {
            Unused.Add($"{what}, because a restore has replaced it");
            return;
        }

        bool isProven = chosen.Count == 0 || Compare(chosen, other) != Cover.Unknown;
        Losses.Add($"{what}, because it {(isProven ? "is" : "may be")} of another history. To take it instead, name it with --prefer");
    }

    /// <summary>Another life may have had another state machine.</summary>
    private GroupSpecification? SpecificationOf(long life) =>
        life == Coverage.UnknownLife || name == ClusterView.Founders || (record is not null && Covers(record, life) == Cover.Yes)
            ? record?.Group
            : directories.Select(one => one.Records.GetValueOrDefault(name)).FirstOrDefault(own => own?.History.Life == life)?.Group;

    private bool IsRecorded(List<NodeRemains> history) => record?.History.Life == LifeOf(history);

    /// <summary>An earlier release has not noted which lives its restores replaced.</summary>
    private bool IsReplaced(List<NodeRemains> history) => record is { Restore: { } restore } && !IsRecorded(history)
        && (Covers(record, LifeOf(history)) == Cover.Yes
            || (record.ReplacedLives is null && history.TrueForAll(node => node.Owner < restore.Members.Min(static id => id.Incarnation))));

    private bool IsDeleted(List<NodeRemains> history) =>
        HasList && (record is null || (Covers(record, LifeOf(history)) == Cover.No && !IsReplaced(history)));

    private bool IsInUse(NodeRemains node) => DirectoryOf(node) is { IsSetAside: false } own
        && (node.Source == node.Place || (own.Files.HasGaps && node.Name == FormerDisks.NodeOf(node.Name)));

    private bool IsOutdated(NodeRemains node) => directories.Any(DirectoryOf(node).IsEarlierCopyOf);

    private SurvivingDirectory DirectoryOf(NodeRemains node) => directories.First(one => one.Place == node.Place);
}
