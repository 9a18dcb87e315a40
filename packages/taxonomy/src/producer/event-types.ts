import type { PayloadType } from '../generated/payloads.js';

/** A type outside the registry: `x.{vendor}.{category}.{rest}` (AEP-0001 §6). */
export type VendorType = `x.${string}.${string}.${string}`;

/** Types of Events about the agent itself. */
export type AgentType = Extract<PayloadType, `agent.${string}`>;

/**
 * The types that a session's owner can emit, which excludes agent-scoped Events, commands and
 * `attention.routed` (AEP-0001 §5.2).
 */
export type SessionType = Exclude<
  PayloadType,
  | AgentType
  | 'attention.routed'
  | 'control.attention.respond'
  | 'control.cancel'
  | 'control.pause'
  | 'control.resume'
>;
