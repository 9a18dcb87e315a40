import type { Cost, PayloadType } from '../generated/payloads.js';

/** A type outside the registry: `x.{vendor}.{category}.{rest}` (AEP-0001 §6). */
export type VendorType = `x.${string}.${string}.${string}`;

/**
 * The `data` of the vendor types that the kit sends without a schema, by their name after
 * `x.aepkit.`. Messages have schemas, so they're in `Payloads`.
 */
export interface VendorPayloads {
  /** The session's emitter has a new connection. Nothing has happened in the session. */
  'session.claimed': undefined;
  /** One response's tokens, for each model that was billed. */
  'run.usage': {
    readonly models: readonly {
      readonly model?: string | undefined;
      readonly tier?: string | undefined;
      readonly requests?: number | undefined;
      readonly input?: number | undefined;
      readonly output?: number | undefined;
      readonly cache_read?: number | undefined;
      readonly cache_write?: number | undefined;
      /** The part of `cache_write` that the cache keeps for an hour. */
      readonly cache_write_1h?: number | undefined;
    }[];
    /** The cost that the agent reported, as in `run.finished`. */
    readonly cost?: Cost | undefined;
  };
  /** A call was denied or interrupted, or its turn ended without its result. */
  'tool.unfinished': {
    readonly tool: { readonly name: string; readonly call_id?: string | undefined };
    /** Set if the agent didn't report this itself. */
    readonly inferred?: true;
  };
}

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
