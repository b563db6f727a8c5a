using System.Reflection;
using System.Reflection.Emit;

namespace RaftOrleans.Grains;

/// <summary>Finds the member on which a call is made, such as <c>Items</c> in <c>Items.Add(1)</c>, by following the stack.</summary>
internal static class CallReceivers
{
    /// <summary>The fields and methods whose values get the wanted calls of a method. It omits a call on a variable.</summary>
    public static IEnumerable<MemberInfo> In(MethodBase method, Predicate<MethodInfo> isWanted)
    {
        // The member that has given each value, with the top first.
        MemberInfo?[] stack = [];
        Dictionary<int, MemberInfo?[]> atTargets = [];
        foreach ((int offset, OpCode code, MemberInfo? member, int? target) in MethodCode.StepsOf(method))
        {
            stack = atTargets.GetValueOrDefault(offset, stack);
            if (code.FlowControl == FlowControl.Call && member is MethodInfo { IsStatic: false } called && isWanted(called)
                && stack.ElementAtOrDefault(called.GetParameters().Length) is { } receiver)
            {
                yield return receiver;
            }

            MemberInfo? source = code == OpCodes.Dup ? stack.FirstOrDefault() : member;
            stack = [.. Enumerable.Repeat(source, CountPushed(code, member)), .. stack.Skip(CountPopped(code, member))];
            if (target is not null)
            {
                atTargets.TryAdd(target.Value, stack);
            }
        }
    }

    private static int CountPushed(OpCode code, MemberInfo? member) => code.StackBehaviourPush switch
    {
        StackBehaviour.Push0 => 0,
        StackBehaviour.Push1_push1 => 2,
        StackBehaviour.Varpush => member is MethodInfo called && called.ReturnType != typeof(void) ? 1 : 0,
        _ => 1,
    };

    /// <summary>After a call of an unknown method, nothing is known of the stack.</summary>
    private static int CountPopped(OpCode code, MemberInfo? member) => code.StackBehaviourPop switch
    {
        StackBehaviour.Pop0 => 0,
        StackBehaviour.Pop1 or StackBehaviour.Popi or StackBehaviour.Popref => 1,
        StackBehaviour.Popi_popi_popi or StackBehaviour.Popref_popi_pop1 or StackBehaviour.Popref_popi_popi
            or StackBehaviour.Popref_popi_popi8 or StackBehaviour.Popref_popi_popr4 or StackBehaviour.Popref_popi_popr8
            or StackBehaviour.Popref_popi_popref => 3,
        StackBehaviour.Varpop => member is MethodBase called
            ? called.GetParameters().Length + (called.IsStatic || code == OpCodes.Newobj ? 0 : 1)
            : int.MaxValue,
        _ => 2,
    };
}
