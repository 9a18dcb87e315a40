// Claude Code only reports a denial in the result text that it gives the model.
import type { Denial } from '../kit/index.js';

/** The second form is for a subagent. */
const BY_PERSON = /^(?:The user doesn't want to proceed|Permission for this tool use was denied)/;
const PERSONS_REASON = /\bthe user said:\n([^]*)/i;
/** When a hook exits with 2, its command comes first, in brackets, and then its message. */
const BY_HOOK = /^PreToolUse:\S+ hook error: (?:\[[^]*?\]: )?/;
const BY_SETTINGS = /^Permission to use \S+ [^]*has been denied/;

/** Returns who denied a call and why, or undefined if the result isn't a denial. */
export function findDenial(result: string): Denial | undefined {
  if (BY_PERSON.test(result)) return { reason: PERSONS_REASON.exec(result)?.[1] };
  return BY_HOOK.test(result) || BY_SETTINGS.test(result) ? toRuleDenial(result) : undefined;
}

/** Parses a result that's known to be a denial by a rule or a hook. */
export function toRuleDenial(result: string): Denial {
  // The original text only repeats the call.
  if (BY_SETTINGS.test(result)) return { isByRule: true, reason: 'Denied by a permission rule' };
  return { isByRule: true, reason: result.replace(BY_HOOK, '') };
}
