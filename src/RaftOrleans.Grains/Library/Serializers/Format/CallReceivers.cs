using System.Reflection;
using System.Reflection.Emit;
using Step = (System.Reflection.Emit.OpCode Code, System.Reflection.MemberInfo? Member);

namespace RaftOrleans.Grains;

/// <summary>Finds the member on which a call is made, such as <c>Items</c> in <c>Items.Add(1)</c>, by counting back on the stack.</summary>
internal static class CallReceivers
{
    /// <summary>The fields and methods whose values get the wanted calls of a method.</summary>
    /// <remarks>It omits a call on a variable, and one whose arguments have a branch.</remarks>
    public static IEnumerable<MemberInfo> In(MethodBase method, Predicate<MethodInfo> isWanted)
    {
        Step[] steps = [.. MethodCode.StepsOf(method)];
        for (int at = 0; at < steps.Length; at++)
        {
            if (steps[at].Code == OpCodes.Callvirt && steps[at].Member is MethodInfo called && isWanted(called)
                && FindSource(steps.AsSpan(0, at), above: called.GetParameters().Length) is { } receiver)
            {
                yield return receiver;
            }
        }
    }

    /// <summary>The member that has put a value on the stack during these steps, or null.</summary>
    /// <param name="above">How many values lie above that one at their end.</param>
    private static MemberInfo? FindSource(ReadOnlySpan<Step> steps, int above)
    {
        for (int at = steps.Length - 1; at >= 0; at--)
        {
            (OpCode code, MemberInfo? member) = steps[at];
            if (code.FlowControl is not (FlowControl.Next or FlowControl.Meta) && member is not MethodBase)
            {
                return null;
            }

            above -= CountPushed(code, member);
            if (above < 0)
            {
                return member;
            }

            above += CountPopped(code, member);
        }

        return null;
    }

    private static int CountPushed(OpCode code, MemberInfo? member) => code.StackBehaviourPush switch
    {
        StackBehaviour.Push0 => 0,
        StackBehaviour.Push1_push1 => 2,
        StackBehaviour.Varpush => member is MethodInfo called && called.ReturnType != typeof(void) ? 1 : 0,
        _ => 1,
    };

    private static int CountPopped(OpCode code, MemberInfo? member) => code.StackBehaviourPop switch
    {
        StackBehaviour.Pop0 => 0,
        StackBehaviour.Pop1 or StackBehaviour.Popi or StackBehaviour.Popref => 1,
        StackBehaviour.Popi_popi_popi or StackBehaviour.Popref_popi_pop1 or StackBehaviour.Popref_popi_popi
            or StackBehaviour.Popref_popi_popi8 or StackBehaviour.Popref_popi_popr4 or StackBehaviour.Popref_popi_popr8
            or StackBehaviour.Popref_popi_popref => 3,
        StackBehaviour.Varpop when member is MethodBase called =>
            called.GetParameters().Length + (called.IsStatic || code == OpCodes.Newobj ? 0 : 1),
        _ => 2,
    };
}
