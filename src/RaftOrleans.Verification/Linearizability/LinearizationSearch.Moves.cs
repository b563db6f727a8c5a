namespace RaftOrleans.Verification;

/// <content>The moves from a configuration, in the order in which they are tried.</content>
internal sealed partial class LinearizationSearch
{
    /// <summary>How many events to search for the next value that an operation needs.</summary>
    private const int LookAheadEvents = 64;

    /// <summary>How much longer the next observed list may be if an append is to count as leading to it.</summary>
    private const int LookAheadElements = 64;

    private const int Best = 0;
    private const int Plain = 1;
    private const int Late = 2;
    private const int Last = 3;

    private readonly List<(int Rank, int Move)> _moves = [];
    private readonly List<int> _elementsUnderWay = [];

    /// <summary>For each element, the last expansion with an append of it under way.</summary>
    private readonly int[] _appendedAt;

    /// <summary>For each value, the last expansion with an operation under way that could use it.</summary>
    private readonly int[] _wantedAt;

    /// <summary>For each deed, pending and covered, the operation under way that returns first, with the expansion.</summary>
    private readonly (int Expansion, int Step)[] _firstAlike;

    private int _expansion;
    private bool _isChangeWanted;
    private bool _isListNeeded;

    /// <summary>Puts the moves from a configuration on the stack, the best one on top.</summary>
    private void OpenMoves(int node)
    {
        int returning = _problem.EventAt(_event).Step;
        int nextObserved = FindNextObserved();
        _moves.Clear();
        CollectWanted();
        AddAcceptance(returning, nextObserved);
        (bool isLost, int lastUser) = CheckLoss(_value, exceptStep: Step.None);
        if (!isLost)
        {
            AddReturning(returning, nextObserved);
            AddOthersUnderWay(returning, nextObserved);
            AddOptionals(nextObserved);
        }
        else if (lastUser != Step.None)
        {
            _moves.Add((Best, lastUser));
        }

        // Moves of equal rank keep their order, so that the search is the same everywhere.
        for (int rank = Last; rank >= Best; rank--)
        {
            for (int i = _moves.Count - 1; i >= 0; i--)
            {
                if (_moves[i].Rank == rank)
                {
                    _open.Add((node, _moves[i].Move));
                }
            }
        }
    }

    /// <summary>Notes which values the operations under way could use.</summary>
    private void CollectWanted()
    {
        _expansion++;
        _isChangeWanted = false;
        _isListNeeded = false;
        _elementsUnderWay.Clear();
        ReadOnlySpan<ulong> active = _cursor.Active;
        for (int word = 0; word < active.Length; word++)
        {
            for (ulong bits = active[word] & ~Done[word]; bits != 0;)
            {
                int index = _cursor.StepAt(EventCursor.TakeLowest(ref bits, word));
                NoteWanted(_problem[index]);
                NoteAlike(index);
            }
        }

        for (int i = 0; i < _cursor.OptionalCount; i++)
        {
            Step step = _problem[_problem.Optionals[i]];
            if (step.Kind != StepKind.Overwrite && !EventCursor.Has(UsedUp, i))
            {
                NoteWanted(step);
            }
        }
    }

    private void NoteAlike(int index)
    {
        ref (int Expansion, int Step) first = ref FirstAlike(_problem[index]);
        if (first.Expansion != _expansion || _problem[index].ReturnEvent < _problem[first.Step].ReturnEvent)
        {
            first = (_expansion, index);
        }
    }

    private ref (int Expansion, int Step) FirstAlike(Step step) =>
        ref _firstAlike[(step.Deed * 2) + (EventCursor.Has(Covered, step.Place) ? 1 : 0)];

    private void NoteWanted(Step step)
    {
        switch (step.Kind)
        {
            case StepKind.Exclude:
                // With another value it would be done.
                _isChangeWanted = true;
                break;
            case StepKind.Extend:
                // If exclusions may want any other value, the order of appends and overwrites matters, too.
                _isListNeeded |= !step.IsOptional && (_problem.HasExclusions || !_values.IsList(_value));
                if (step.Element != LinearizationValues.OtherElement && _appendedAt[step.Element] != _expansion)
                {
                    _appendedAt[step.Element] = _expansion;
                    _elementsUnderWay.Add(step.Element);
                }

                break;
            case StepKind.Observe or StepKind.Swap:
                _wantedAt[step.Observed] = _expansion;
                break;
        }
    }

    /// <summary>Whether an operation under way can use another value: an append can use a list, or lead to an observed one.</summary>
    private bool IsWanted(int value)
    {
        if (_wantedAt[value] == _expansion || (_isChangeWanted && value != _value))
        {
            return true;
        }

        return _values.IsList(value) && (_isListNeeded || LeadsToObserved(value));
    }

    private bool LeadsToObserved(int list)
    {
        bool hasLonger = _values.HasLonger(list, out int first, out bool isOnly);
        if (!hasLonger || isOnly || _appendedAt[first] == _expansion)
        {
            return hasLonger && _appendedAt[first] == _expansion;
        }

        foreach (int element in _elementsUnderWay)
        {
            if (_values.Append(list, element) != LinearizationValues.OtherList)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Ranks an append: the best leads to the next observed list.</summary>
    private int RankOfList(int list, int nextObserved, int otherwise)
    {
        if (list == LinearizationValues.OtherList)
        {
            return Last;
        }

        return nextObserved != Step.None && _values.IsPrefix(list, nextObserved, LookAheadElements) ? Best : otherwise;
    }

    /// <summary>
    /// Whether an operation still needs a value that no operation could set again, so that the value must stay. <c>exceptStep</c> will not
    /// set it.
    /// </summary>
    /// <returns>In the second place, the swap that alone still needs the value, and so may end it.</returns>
    private (bool IsLost, int LastUser) CheckLoss(int value, int exceptStep)
    {
        if (!_looksAhead || _values.IsProducedAfter(value, _event))
        {
            return (false, Step.None);
        }

        int users = _values.IsObservedAfter(value, _event) ? 1 : 0;
        int lastUser = Step.None;
        ReadOnlySpan<ulong> active = _cursor.Active;
        for (int word = 0; word < active.Length; word++)
        {
            for (ulong bits = active[word] & ~Done[word]; bits != 0;)
            {
                int index = _cursor.StepAt(EventCursor.TakeLowest(ref bits, word));
                Step step = _problem[index];
                if (step.Result == value && index != exceptStep)
                {
                    return (false, Step.None);
                }

                if (step.Observed == value && step.Kind is StepKind.Observe or StepKind.Swap)
                {
                    users++;
                    lastUser = step.Kind == StepKind.Swap ? index : Step.None;
                }
            }
        }

        return (users > 0, users == 1 ? lastUser : Step.None);
    }

    private void AddAcceptance(int index, int nextObserved)
    {
        Step step = _problem[index];
        bool isUnseen = step.Kind == StepKind.Overwrite && step.Result != _value;
        if (EventCursor.Has(Covered, step.Place) && !(isUnseen && CheckLoss(step.Result, index).IsLost))
        {
            _moves.Add((_value == nextObserved ? Best : Plain, AcceptCovered));
        }
    }

    private void AddReturning(int index, int nextObserved)
    {
        Step step = _problem[index];
        switch (step.Kind)
        {
            case StepKind.Overwrite:
                _moves.Add((step.Result == nextObserved ? Best : Plain, index));
                break;
            case StepKind.Swap when step.Observed == _value:
                _moves.Add((Plain, index));
                break;
            case StepKind.Extend when _values.IsList(_value) && _value != LinearizationValues.OtherList:
                _moves.Add((RankOfList(_values.Append(_value, step.Element), nextObserved, Plain), index));
                break;
        }
    }

    private void AddOthersUnderWay(int returning, int nextObserved)
    {
        ReadOnlySpan<ulong> active = _cursor.Active;
        ReadOnlySpan<ulong> passive = _cursor.Passive;
        for (int word = 0; word < active.Length; word++)
        {
            for (ulong bits = active[word] & ~passive[word] & ~Done[word]; bits != 0;)
            {
                int index = _cursor.StepAt(EventCursor.TakeLowest(ref bits, word));

                // If two operations do the same, the one that returns first may come first.
                if (index != returning && FirstAlike(_problem[index]).Step == index)
                {
                    AddOther(index, nextObserved);
                }
            }
        }
    }

    private void AddOther(int index, int nextObserved)
    {
        Step step = _problem[index];
        switch (step.Kind)
        {
            case StepKind.Overwrite when IsWanted(step.Result):
                _moves.Add((step.Result == nextObserved ? Best : Late, index));
                break;
            case StepKind.Swap when step.Observed == _value:
                _moves.Add((step.Result == nextObserved ? Best : Late, index));
                break;
            case StepKind.Extend when _values.IsList(_value):
                // If no operation can use the longer list now, the append can wait for the next overwrite, which then covers it, or for its
                // own return.
                int longer = _values.Append(_value, step.Element);
                if (IsWanted(longer))
                {
                    _moves.Add((RankOfList(longer, nextObserved, Late), index));
                }

                break;
        }
    }

    /// <summary>Adds optional operations. They need not happen, so each must leave a value that can be used at once.</summary>
    private void AddOptionals(int nextObserved)
    {
        for (int i = 0; i < _cursor.OptionalCount; i++)
        {
            int index = _problem.Optionals[i];
            Step step = _problem[index];
            bool isNext = step.PreviousAlike == Step.None || EventCursor.Has(UsedUp, _problem[step.PreviousAlike].Place);
            if (EventCursor.Has(UsedUp, i) || !isNext)
            {
                continue;
            }

            bool isLegal = step.Kind switch
            {
                StepKind.Overwrite => true,
                StepKind.Swap => step.Observed == _value,
                _ => _values.IsList(_value),
            };
            int result = step.Kind == StepKind.Extend && isLegal ? _values.Append(_value, step.Element) : step.Result;
            if (isLegal && IsWanted(result))
            {
                _moves.Add((result == nextObserved ? Best : Last, index));
            }
        }
    }

    /// <summary>The value that the next returning operation needs that is not done; -1 if none is near.</summary>
    private int FindNextObserved()
    {
        int end = Math.Min(_problem.EventCount, _event + LookAheadEvents);
        for (int at = _event; at < end; at++)
        {
            (int index, bool isReturn) = _problem.EventAt(at);
            Step step = _problem[index];
            if (isReturn && step.Kind is StepKind.Observe or StepKind.Swap && !IsDone(index))
            {
                return step.Observed;
            }
        }

        return Step.None;
    }

    private bool IsDone(int index)
    {
        int slot = _problem[index].Place;
        return EventCursor.Has(_cursor.Active, slot) && _cursor.StepAt(slot) == index && EventCursor.Has(Done, slot);
    }
}
