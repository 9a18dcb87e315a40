// Claude Code reports a call that was denied only in what it tells the model as its result.
import type { Denial } from '@aepkit/adapter-kit';

/** The second form is for a subagent. */
const BY_PERSON = /^(?:The user doesn't want to proceed|Permission for this tool use was denied)/;
const PERSONS_REASON = /\bthe user said:\n([^]*)/i;
/** The message of a hook that exits with 2 follows its command. */
const BY_HOOK = /^PreToolUse:\S+ hook error: (?:\[[^]*?\]: )?/;
const BY_SETTINGS = /^Permission to use \S+ [^]*has been denied/;

/** Returns who has denied a call, and why. Undefined if its result doesn't say that anybody has. */
export function findDenial(result: string): Denial | undefined {
  if (BY_PERSON.test(result)) return { reason: PERSONS_REASON.exec(result)?.[1] };
  return BY_HOOK.test(result) || BY_SETTINGS.test(result) ? toRuleDenial(result) : undefined;
}

/** Returns the denial by a rule or a hook that gave this result. */
export function toRuleDenial(result: string): Denial {
  // That text only repeats the call.
  if (BY_SETTINGS.test(result)) return { isByRule: true, reason: 'Denied by a permission rule' };
  return { isByRule: true, reason: result.replace(BY_HOOK, '') };
}
