// Describes requests and decisions for the page, the CLI and notifications.
import { nameTool } from './format.js';
import { GUARDRAIL_SUBJECT } from './guardrails.js';
import type { Request } from './rows.js';
import { findToolAction, type ToolAction } from './tools.js';

/** `verb` is followed by the call's input, or by `object` if that isn't stored. */
interface RequestPhrase {
  readonly verb: string;
  readonly object: string;
}

const QUESTION = { verb: 'Has a question', object: '' };
const ACTION_PHRASES: Partial<Record<ToolAction, RequestPhrase>> = {
  command: { verb: 'Wants to run', object: 'a command' },
  edit: { verb: 'Wants to edit', object: 'a file' },
  read: { verb: 'Wants to read', object: 'a file' },
  search: { verb: 'Wants to search', object: 'files' },
  web: { verb: 'Wants to open', object: 'a web page' },
  plan: { verb: 'Has a plan', object: '' },
};

/** Returns what a request is for, such as `Wants to run` and `a command`. */
export function describeWant({ kind, tool }: Pick<Request, 'kind' | 'tool'>): RequestPhrase {
  if (kind === 'other' && tool === GUARDRAIL_SUBJECT) {
    return { verb: 'Paused by a guardrail', object: '' };
  }
  if (kind !== 'permission') return QUESTION;
  if (tool === null) return { verb: 'Asks for permission', object: '' };
  if (/^(?:write|create)_?(?:file)?$/i.test(tool)) {
    return { verb: 'Wants to write', object: 'a file' };
  }
  return (
    ACTION_PHRASES[findToolAction(tool)] ?? { verb: `Wants to use ${nameTool(tool)}`, object: '' }
  );
}

/** Returns what a request is for, to follow the agent's name: `wants to edit a file`. */
export function phraseWant(request: Pick<Request, 'kind' | 'tool'>): string {
  const { verb, object } = describeWant(request);
  const words = verb.replace(/^Paused/, 'was paused').replace(/^./, (first) => first.toLowerCase());
  return object === '' ? words : `${words} ${object}`;
}

const DECISIONS = new Map<string | null | undefined, string>([
  ['allow', 'Allowed'],
  ['always-allow', 'Allowed and rule saved'],
  ['deny', 'Denied'],
  // Stored answers to guardrails can have this id.
  ['deny-call', 'Denied'],
  ['go-on', 'Continued'],
  ['stop', 'Stopped'],
]);
const PLAN_DECISIONS = new Map<string | null | undefined, string>([
  ['allow', 'Approved'],
  ['always-allow', 'Approved'],
  ['deny', 'Changes requested'],
]);

/** Returns the label for a confirmed decision, such as `Allowed`. */
export function nameDecision(option: string | null | undefined, tool: string | null): string {
  const isPlan = findToolAction(tool ?? '') === 'plan';
  return (isPlan ? PLAN_DECISIONS : DECISIONS).get(option) ?? 'Answered';
}
