// Describes requests and decisions for the page, the CLI and notifications.
import { GUARDRAIL_SUBJECT } from './guardrails.js';
import type { Request } from './rows.js';
import { findToolAction, type ToolAction } from './tools.js';
import { nameTool } from './visible-text.js';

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

/** Each decision as a label, and as what "you" did. */
const DECISIONS = new Map<string | null | undefined, readonly [label: string, phrase?: string]>([
  ['allow', ['Allowed']],
  ['always-allow', ['Allowed and rule saved', 'allowed, rule saved']],
  ['deny', ['Denied']],
  ['not-allowed', ['Not allowed', 'didn’t allow']],
  // Stored answers to guardrails can have this id.
  ['deny-call', ['Denied']],
  ['go-on', ['Continued']],
  ['stop', ['Stopped']],
]);
const PLAN_DECISIONS: typeof DECISIONS = new Map([
  ['allow', ['Approved']],
  ['always-allow', ['Approved', 'approved and accepted edits']],
  ['deny', ['Changes requested', 'requested changes']],
  ['not-allowed', ['Not approved', 'didn’t approve']],
]);

interface Decided {
  readonly decision: string | null | undefined;
  readonly tool: string | null;
  readonly decidedVia?: string | null;
}

/** Words a confirmed decision, as in `Allowed` and "you `allowed`". */
export function nameDecision({ decision, tool, decidedVia }: Decided): {
  label: string;
  phrase: string;
} {
  const names = findToolAction(tool ?? '') === 'plan' ? PLAN_DECISIONS : DECISIONS;
  // Agents report Esc in their terminal just like "No".
  const isUnclear = decision === 'deny' && decidedVia === 'oob';
  const [label, phrase] = names.get(isUnclear ? 'not-allowed' : decision) ?? ['Answered'];
  return { label, phrase: phrase ?? label.toLowerCase() };
}
