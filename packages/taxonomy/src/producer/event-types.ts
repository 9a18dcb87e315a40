import type { PayloadType } from '../generated/payloads.js';

/** A type outside the registry: `x.{vendor}.{category}.{rest}` (AEP-0001 §6). */
export type VendorType = `x.${string}.${string}.${string}`;

/** Types of Events about the agent itself. */
export type AgentType = Extract<PayloadType, `agent.${string}`>;

/**
 * Types that the owner of a session can emit. Events of the agent, commands and Events of routers
 * have other senders (AEP-0001 §5.2).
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
