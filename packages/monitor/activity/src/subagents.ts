// Reads the calls that start subagents. Each agent has its own forms.
import type { JsonValue } from '@aepkit/envelope';

import { memberAt, stringAt } from './activity.js';
import { findResultText, findString } from './payloads.js';

/** Codex has JSON in a string. OpenCode has a tag around the report, and Kimi Code lines. */
const SUBAGENT_ID =
  /^(?:\{"agent_id":"|<task id="|<subagent sessionID="|(?:task_id: .*\nstatus: .*\n)?agent_id: |Background agent launched .*\n(?:task_id|agentId): )([\w-]{1,200})["\n ]/;
const REPORT_LINES = /^agent_id: .*\n(?:\w+: .*\n)*\n\[summary\]\n|\n\nresume_hint: .*$/g;
const REPORT_TAGS =
  /^<(?:task|subagent) [^>\n]*>\s*(?:<task_result>)?|(?:<\/task_result>\n)?<\/(?:task|subagent)>$/g;
/** Such a result only says that the subagent has started. */
const STARTED =
  /^(?:\{"(?:agent_id|task_name)":|<(?:task|subagent) [^>\n]*state="running"|task_id: |Agent started in background|Background agent launched)/;

/** Returns the id of the subagent in the result of the call that has started it. */
export function findSubagentId(result: JsonValue | undefined): string | null {
  return stringAt(result, 'agentId') ?? SUBAGENT_ID.exec(findResultText(result))?.[1] ?? null;
}

/** Returns the task of a subagent from the input of its call, in a few words if there are any. */
export function findSubagentTask(input: JsonValue | undefined): string | null {
  return stringAt(findString(input, 'description', 'task_name', 'task', 'message', 'prompt'));
}

/** Returns the report in the result of such a call. Undefined if the subagent works on. */
export function findSubagentReport(result: JsonValue | undefined): string | undefined {
  const text = findResultText(result);
  if (memberAt(result, 'isAsync') === true || STARTED.test(text)) return undefined;
  const report = text.replace(REPORT_TAGS, '').replace(REPORT_LINES, '').trim();
  return report === '' ? undefined : report;
}
