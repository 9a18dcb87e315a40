import { type AepEvent, checkUnwrapped } from './event.js';

/** The thirteen categories of core types (AEP-0001 §6). */
export const CATEGORIES: readonly string[] = Object.freeze([
  'agent',
  'session',
  'run',
  'progress',
  'tool',
  'delegation',
  'attention',
  'resource',
  'error',
  'state',
  'assessment',
  'message',
  'control',
]);

/** Only vendor types start with `x`. */
const LOWER_X = 0x78;
/** Grammar of a core type, such as `tool.completed` (AEP-0001 §6). */
export const CORE_TYPE: Readonly<RegExp> = new RegExp(
  `^(?:${CATEGORIES.join('|')})(?:\\.[a-z0-9_]+)+$`,
);
/** Grammar of a vendor type, such as `x.acme.session.synced` (AEP-0001 §6). */
export const VENDOR_TYPE: Readonly<RegExp> = /^x\.[a-z0-9_-]+\.[a-z0-9_]+(?:\.[a-z0-9_]+)+$/;
const VENDOR_COMMAND = /^x\.[a-z0-9_-]+\.control(?:\.[a-z0-9_]+)+$/;

/** Whether a type follows the grammar of AEP-0001 §6. It need not be registered. */
export function isEventType(type: string): boolean {
  return type.charCodeAt(0) === LOWER_X ? VENDOR_TYPE.test(type) : CORE_TYPE.test(type);
}

/** Whether a type is a valid vendor type, `x.{vendor}.{category}.{rest}` (AEP-0001 §6). */
export function isVendorType(type: string): boolean {
  return VENDOR_TYPE.test(type);
}

/**
 * Whether Events of this type belong to an agent, not to a session. They have no `session`, `run`,
 * `step` or `seq` (AEP-0001 §5.2).
 */
export function isAgentScoped(type: string): boolean {
  return type.startsWith('agent.');
}

/**
 * Whether Events of this type come from an emitter other than the session's owner: commands and
 * `attention.routed`. They have a `session` but no `seq` (AEP-0001 §5.2). The acknowledgements
 * `control.accepted` and `control.rejected` come from the owner.
 */
export function isForeignEmitter(type: string): boolean {
  return type === 'attention.routed' || isCommand(type);
}

/**
 * Whether Events of this type open a run or a question. Our emitter resends those that are still
 * open to a new log in memory, but nothing in between. So at the head of a session, they don't show
 * that what came after them was kept.
 */
export function mayBeResent(type: string | undefined): boolean {
  return type === 'run.started' || type === 'attention.requested';
}

/**
 * Whether an Event or a type is a command: one of the four core commands, or
 * `x.{vendor}.control.…` (AEP-0001 §5.2, AEP-0004 §2).
 */
export function isCommand(event: string | AepEvent): boolean {
  if (typeof event !== 'string') checkUnwrapped(event);
  const type = typeof event === 'string' ? event : event.type;
  if (type.charCodeAt(0) === LOWER_X) return VENDOR_COMMAND.test(type);
  return (
    type === 'control.attention.respond' ||
    type === 'control.cancel' ||
    type === 'control.pause' ||
    type === 'control.resume'
  );
}

/**
 * Whether a type is an ack: `control.accepted` or `control.rejected`. An agent responds to each
 * command with one, using the command's id as `cause` (AEP-0004 §3).
 */
export function isAck(type: string): boolean {
  return type === 'control.accepted' || type === 'control.rejected';
}
