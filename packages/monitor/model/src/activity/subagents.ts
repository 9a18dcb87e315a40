// Parses the calls that start subagents, in each agent's format.
import type { JsonValue } from '@aepkit/envelope';

import { memberAt, stringAt } from './activity.js';
import { findResultText, findString } from './payloads.js';

/** Codex returns a JSON string, OpenCode wraps the report in a tag, and Kimi Code adds headers. */
const SUBAGENT_ID =
  /^(?:\{"agent_id":"|<task id="|<subagent sessionID="|(?:task_id: .*\nstatus: .*\n)?agent_id: |Background agent launched .*\n(?:task_id|agentId): )([\w-]{1,200})["\n ]/;
const REPORT_LINES = /^agent_id: .*\n(?:\w+: .*\n)*\n\[summary\]\n|\n\nresume_hint: .*$/g;
const REPORT_TAGS =
  /^<(?:task|subagent) [^>\n]*>\s*(?:<task_result>)?|(?:<\/task_result>\n)?<\/(?:task|subagent)>$/g;
/** Results that only confirm that the subagent has started. */
const STARTED =
  /^(?:\{"(?:agent_id|task_name)":|<(?:task|subagent) [^>\n]*state="running"|task_id: |Agent started in background|Background agent launched)/;

/** Returns the subagent's id from the result of the call that started it. */
export function findSubagentId(result: JsonValue | undefined): string | null {
  return stringAt(result, 'agentId') ?? SUBAGENT_ID.exec(findResultText(result))?.[1] ?? null;
}

/** Returns a subagent's task from its call's input, preferring a short description. */
export function findSubagentTask(input: JsonValue | undefined): string | null {
  return stringAt(findString(input, 'description', 'task_name', 'task', 'message', 'prompt'));
}

/** Returns a subagent's report from its call's result, or undefined if it's still working. */
export function findSubagentReport(result: JsonValue | undefined): string | undefined {
  const text = findResultText(result);
  if (memberAt(result, 'isAsync') === true || STARTED.test(text)) return undefined;
  const report = text.replace(REPORT_TAGS, '').replace(REPORT_LINES, '').trim();
  return report === '' ? undefined : report;
}
