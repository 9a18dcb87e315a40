// The Event types that aepkit adds to AEP-0002 for things that its taxonomy can't express. Each is
// sent as `x.{agent}.{name}`. Your own agent can send them too. Their strings follow the emitter's
// ceiling, so emit those with only names and ids, such as `run.usage`, with `capture: 'metadata'`.
import type { JsonObject } from '@aepkit/envelope';
import type { PayloadOf, VendorPayloads } from '@aepkit/taxonomy';

type Text = string | undefined;
type NoData = Readonly<Record<string, never>>;
type Tool = VendorPayloads['tool.unfinished']['tool'];
/** The same as in `run.finished`. */
type Answer = Readonly<Partial<Record<'summary' | 'reason', Text>>>;

/**
 * The `data` of each vendor type as the kit or an adapter creates it. A capture level can remove
 * members or all of it, and any sender can use these types, so readers still check what they
 * get.
 */
export interface VendorData extends VendorPayloads {
  /** A resumed session has ended again. AEP-0002 allows only one `session.ended`. */
  'session.ended': { readonly reason?: Text };
  /**
   * The roots of the session's project and worktree, or its repository's remote. `recorded` means
   * that the monitor read them from the repository while the session was running.
   */
  'session.project': {
    readonly project?: Text;
    readonly worktree?: Text;
    readonly remote?: Text;
    readonly recorded?: true | undefined;
  };
  /** The Git branch that the session works on from now on. */
  'session.branch': { readonly branch: string };
  /** The model that the session uses from now on. */
  'session.model': { readonly model: string };
  /** The name that the user or the agent gave the session. */
  'session.named': { readonly name: string };
  /** The session received a handoff from the session in `subject`. */
  'session.handoff': NoData;
  /** The user undid the turns that started in this period, given in Unix milliseconds. */
  'session.rewound': { readonly since: number; readonly until: number };
  /** The agent is working outside any turn, such as on a shell command that the user typed. */
  'session.busy': NoData;
  /** That work has ended without leading to a turn. */
  'session.idle': NoData;
  /** The prompt of a turn that started without one. */
  'run.prompt': { readonly prompt?: Text };
  /** A notice has continued the turn. The subject is the agent's new name for the turn. */
  'run.continued': NoData;
  /** The agent has stopped, but a hook or a subagent may still make it continue. */
  'run.end_proposed': Answer;
  /** An answer besides the one in `run.finished`. After the turn's end, it's the last answer. */
  'run.answer': Answer;
  /** The turn has failed, even if hooks have already reported another end. */
  'run.error': { readonly error: { readonly message: string } };
  /** A prompt that a person typed during the turn. */
  'message.submitted': { readonly text: string };
  /** Something the agent said or thought during the turn. */
  'message.replied': Omit<PayloadOf<'x.aepkit.message.replied'>, 'text'> & {
    readonly text?: Text;
    /** The kit leaves this out, since it only sends plain messages. */
    readonly kind?: Text;
    readonly subagent?: Text;
    readonly is_answer?: true | undefined;
  };
  /** The outcome of a call that hooks left out: `success`, `error` or `denied`. */
  'tool.status': { readonly tool: Tool; readonly status: string; readonly reason?: Text };
  /** A command has ended after its call. `task` is the id of the command, or of that call. */
  'tool.exited': { readonly task: string; readonly exit_code: number; readonly result?: Text };
  /**
   * What a call did to its files, where hooks only had its input. An agent of your own can put the
   * same `diffs` in the result of `tool.completed`, with `withDiffs`.
   */
  'tool.diffs': { readonly tool: Tool; readonly diffs: readonly JsonObject[] };
}

/** A vendor type without its prefix `x.{agent}.`. */
export type VendorName = keyof VendorData;

/** The names of all vendor types. */
export const VENDOR_NAMES = Object.keys({
  'session.ended': true,
  'session.project': true,
  'session.branch': true,
  'session.model': true,
  'session.named': true,
  'session.handoff': true,
  'session.rewound': true,
  'session.claimed': true,
  'session.busy': true,
  'session.idle': true,
  'run.prompt': true,
  'run.continued': true,
  'run.end_proposed': true,
  'run.answer': true,
  'run.error': true,
  'run.usage': true,
  'message.submitted': true,
  'message.replied': true,
  'tool.unfinished': true,
  'tool.status': true,
  'tool.exited': true,
  'tool.diffs': true,
} satisfies Record<VendorName, true>) as readonly VendorName[];

/**
 * The subject of a `run.cancelled` that merely closes a run whose end is missing, because the
 * protocol requires every run to end. It doesn't mean that anyone stopped it.
 */
export const UNREPORTED = 'unreported';

/** Returns the type `x.{agent}.{name}`. */
export function vendorType(agent: string, name: VendorName): `x.${string}.${VendorName}` {
  return `x.${agent}.${name}`;
}

/**
 * Returns the type and the data of a vendor Event.
 *
 * @example
 * ```ts
 * vendorEvent('codex', 'session.branch', { branch: 'main' });
 * // { type: 'x.codex.session.branch', data: { branch: 'main' } }
 * ```
 */
export function vendorEvent<Name extends VendorName>(
  agent: string,
  name: Name,
  data: VendorData[Name],
): { readonly type: `x.${string}.${VendorName}`; readonly data: VendorData[Name] } {
  return { type: vendorType(agent, name), data };
}

let latest: { readonly type?: string; readonly name?: VendorName | undefined } = {};

/** Strips `x.{agent}.` from one of our vendor types. Returns undefined for any other type. */
export function vendorName(type = ''): VendorName | undefined {
  if (!type.startsWith('x.')) return undefined;
  // An Event's type is asked for dozens of times in a row.
  if (type !== latest.type) {
    const name = type.slice(type.indexOf('.', 'x.'.length) + 1);
    latest = { type, name: VENDOR_NAMES.find((each) => each === name) };
  }
  return latest.name;
}

/** Returns `run.usage` for `x.codex.run.usage`, and types that aren't ours unchanged. */
export function plainType(type: string): string {
  return vendorName(type) ?? type;
}

/** What adapters give as the prompt of a turn that the user didn't start. */
export const NOTICES = {
  backgroundTask: 'Notice from a background task',
  unprompted: 'The agent continued without a prompt',
} as const;

/** Returns whether a prompt is one of the {@link NOTICES}, with or without a summary. */
export function isNotice(prompt: string): boolean {
  return Object.values(NOTICES).some(
    (notice) => prompt === notice || prompt.startsWith(`${notice}: `),
  );
}
