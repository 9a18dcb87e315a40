import { emitsAs, type Principal } from '@aepkit/access';
import {
  AdapterError,
  commonSpec,
  defineAdapter,
  deriveIdempotencyKey,
  type HookAdapter,
  type HookRecord,
  isFromTraces,
  TRACE_HOST,
  type TranscriptStep,
} from '@aepkit/adapter-kit';
import { EnvelopeError } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import type { Hub } from '@aepkit/hub';
import { defineService } from '@aepkit/plugin';
import { BoundedMap } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import type { Adapters } from './adapters.js';
import { HookIngest } from './ingest.js';
import type { LargeCalls } from './large-calls.js';

/** Senders choose the names of agents. An adapter that was dropped restores its sessions. */
const MAX_ADAPTERS = 50;
const MAX_SESSIONS = 100;

/** Steps of one session, as calls for `commonSpec` of `@aepkit/adapter-kit`. */
export interface SessionSteps {
  /** A name that `defineAdapter` accepts. The agent needs no adapter of its own. */
  readonly agent: string;
  readonly session: string;
  readonly steps: readonly TranscriptStep[];
}

/** Stores what traces say, with the capture levels, redaction and senders of hook calls. */
export interface TraceSteps {
  /** Returns whether a step with this id is stored. */
  has(agent: string, step: string, caller: Principal): Promise<boolean>;
  /**
   * Stores the steps that are new. Resolves with why each step was rejected, or with `skipped`
   * if the session is also reported in another way. Rejects with HubError if the history cannot be
   * written. Then the same steps can be stored again.
   */
  store(steps: SessionSteps, caller: Principal): Promise<readonly Error[] | 'skipped'>;
}

/** See {@link TraceSteps}. Collectors that share a database have none. */
export const TRACE_STEPS = defineService<TraceSteps | undefined>('@aepkit/plugin-live/trace-steps');

/** Dependencies of a {@link TraceWriter}. */
interface TraceWriterDeps {
  readonly history: History;
  readonly hub: Hub;
  readonly largeCalls: LargeCalls;
  readonly adapters: Adapters;
  readonly flushSpools: () => Promise<void>;
}

/** Implements {@link TraceSteps}. */
export class TraceWriter implements TraceSteps {
  readonly #deps: TraceWriterDeps;
  readonly #adapters = new BoundedMap<HookAdapter>(MAX_ADAPTERS);
  readonly #ingest: HookIngest;

  constructor(deps: TraceWriterDeps) {
    const { history, hub } = deps;
    const adapters = {
      get: (agent: string) => this.#findAdapter(agent),
      keys: () => this.#adapters.keys(),
    };
    this.#deps = deps;
    this.#ingest = new HookIngest({ adapters, history, hub });
  }

  /** Call it when the settings have changed. */
  reload(): void {
    this.#adapters.clear();
  }

  has(agent: string, step: string, caller: Principal): Promise<boolean> {
    return this.#deps.history.has(undefined, toKey(agent, step, caller));
  }

  async store(
    { agent, session, steps }: SessionSteps,
    caller: Principal,
  ): Promise<Error[] | 'skipped'> {
    if (await this.#isReportedElsewhere(agent, session)) {
      this.#adapters.get(agent)?.forget(session);
      return 'skipped';
    }

    const records: HookRecord[] = [];
    const errors: Error[] = [];
    const slices = new Slices();
    for (const step of steps) {
      await slices.next();
      if (await this.has(agent, step.id, caller)) continue;
      try {
        records.push(await this.#read(agent, step, caller));
      } catch (error) {
        if (!(error instanceof AdapterError || error instanceof EnvelopeError)) throw error;
        errors.push(error);
      }
    }

    const { rejected } = await this.#ingest.takeRead(records, {
      principal: caller,
      via: 'adapter',
    });
    return [...errors, ...rejected.map(({ error }) => error)];
  }

  /** Hooks report a turn when it starts, and so before its trace. They also tell more. */
  async #isReportedElsewhere(agent: string, session: string): Promise<boolean> {
    const { history, adapters, flushSpools } = this.#deps;
    const hookAdapter = adapters.byAgent.get(agent);
    if (hookAdapter !== undefined) await flushSpools();
    if (hookAdapter?.knows(session) === true) return true;
    const stored = await history.sessions({ session, limit: Infinity });
    return stored.some(({ source }) => !isFromTraces(source));
  }

  #read(agent: string, step: TranscriptStep, caller: Principal): Promise<HookRecord> {
    return this.#deps.largeCalls.readStep(step, {
      adapter: this.#findAdapter(agent),
      caller,
      options: { idempotencyKey: toKey(agent, step.id, caller) },
      hasCommonHooks: true,
    });
  }

  #findAdapter(agent: string): HookAdapter {
    const known = this.#adapters.touch(agent);
    if (known !== undefined) return known;
    const adapter = defineAdapter(commonSpec(agent)).create({
      ...this.#deps.adapters.config.options,
      host: TRACE_HOST,
      namedRuns: true,
      maxSessions: MAX_SESSIONS,
    });
    this.#adapters.set(agent, adapter);
    return adapter;
  }
}

/** The key contains the sender. Otherwise one could suppress the steps of another. */
function toKey(agent: string, step: string, caller: Principal): string {
  return deriveIdempotencyKey(JSON.stringify([TRACE_HOST, emitsAs(caller), agent, step]));
}
