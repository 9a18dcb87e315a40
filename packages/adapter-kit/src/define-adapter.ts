// Builds an adapter from a table of hooks. An adapter handles a hook call in two steps, which can
// run in different processes:
// 1. `read` maps the payload to a record, and removes content above the capture level. It needs no
//    state.
// 2. `place` gives the Events of the record their ids, positions and links. It needs the session.
import {
  captureOf,
  createId as createUlid,
  type JsonObject,
  sourceUri,
  timeMs,
  type WireEvent,
} from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import {
  ceilingOf,
  lowerCeilings,
  lowerLevel,
  MAX_IDENTIFIER_LENGTH,
  REQUEST_ENDS,
  resolveCeilings,
  UNFINISHED,
  UNITS,
} from '@aepkit/taxonomy/producer';
import { BoundedMap, checkLimit, defined } from '@aepkit/utils';

import { AdapterError } from './errors.js';
import { idBudget } from './forms.js';
import type { AdapterOptions, Decision, HookAdapter, TerminalPrompt } from './hook-adapter.js';
import { type HookCall, hookCall, isRunId, type PayloadNames } from './hook-call.js';
import {
  type EndedCalls,
  type HookEvent,
  lowered,
  type LowerOptions,
  recordEvent,
  SEVERITIES,
} from './hook-event.js';
import { MAX_CALLS, MAX_TIME_MS, parseRecord, RECORD_VERSION } from './hook-record.js';
import { HookSession } from './hook-session.js';
import { isIdempotencyKey } from './idempotency-key.js';
import { linkEvents } from './link-events.js';

/** Returns the Events of one hook call. A mapping is pure and sees this call only. */
export type HookMapping = (
  call: HookCall,
) => HookEvent | readonly HookEvent[] | EndedCalls | undefined;

/** An adapter as a table. */
export interface AdapterSpec extends PayloadNames {
  /**
   * Name of the agent on every Event, and vendor token of its own types: lower-case letters,
   * digits, `-` and `_`.
   */
  readonly agent: string;
  /**
   * Events of each hook. A hook that is not listed becomes `x.{agent}.session.{hook}` with empty
   * data.
   */
  readonly hooks: Readonly<Record<string, HookMapping>>;
  /** Run that the agent names on a call. Default: none. */
  readonly run?: (call: HookCall) => string | undefined;
  /**
   * Whether a hook call always belongs to the run that `run` returns. Default false: it belongs to
   * the open run, if there is one. A new run then gets another id if it has the name of a run that
   * has ended.
   */
  readonly namedRuns?: boolean;
  /**
   * Id of the subagent that called the hook. Its turns and its end are not those of the
   * session. Default: the agent itself called it.
   */
  readonly subagent?: (call: HookCall) => string | undefined;
  /** When the hook was called, in milliseconds since 1970. Default, and if it is NaN: now. */
  readonly time?: (call: HookCall) => number | undefined;
  /** Hooks whose output answers a question of the agent. Default: none. */
  readonly questions?: Readonly<Record<string, QuestionHook>>;
}

/** A hook whose output answers a question of the agent. */
export interface QuestionHook {
  readonly terminal: TerminalPrompt;
  /** When the terminal asks the questions of subagents. Default: the value of `terminal`. */
  readonly subagentTerminal?: TerminalPrompt;
  /** Returns whether the output counts for this call. Default: always. */
  readonly accepts?: (call: HookCall) => boolean;
  /** Returns what the hook prints, or undefined if the decision does not answer the question. */
  readonly reply: (call: HookCall, decision: Decision) => string | undefined;
}

/** The adapter of an agent. */
export interface AdapterDefinition extends Pick<HookAdapter, 'agent' | 'question' | 'reply'> {
  /** Names of the hooks that have a mapping. */
  readonly hooks: readonly string[];
  /** Hooks that can answer a question, and when the terminal asks it. */
  readonly questions: Readonly<Record<string, TerminalPrompt>>;
  /** Creates an adapter with a state of its own. Throws RangeError for invalid options. */
  create(options: AdapterOptions): HookAdapter;
}

const AGENT_NAME = /^[a-z0-9][a-z0-9_-]{0,63}$/;

/**
 * Declares the adapter of an agent. Throws {@link AdapterError} `invalid-definition`.
 *
 * @example
 * const adapter = defineAdapter({
 *   agent: 'my-agent',
 *   hooks: { Prompt: (call) => ({ type: 'run.started', data: { trigger: 'user', prompt: call.text('prompt') } }) },
 * });
 * const events = adapter.create({ host: 'laptop' }).handle({ session_id: 's1', hook_event_name: 'Prompt', prompt: 'Fix it' });
 */
export function defineAdapter(spec: AdapterSpec): AdapterDefinition {
  const { agent, questions = {} } = spec;
  if (!AGENT_NAME.test(agent)) {
    throw new AdapterError(
      'invalid-definition',
      '$.agent',
      'must have lower-case letters, digits, - and _ only',
    );
  }
  const questionOf = (call: HookCall): QuestionHook | undefined => {
    const question = Object.hasOwn(questions, call.hook) ? questions[call.hook] : undefined;
    return question?.accepts?.(call) === false ? undefined : question;
  };
  // `question` and `reply` need no state, so the definition and all its adapters share them.
  const asking = {
    question(payload: unknown): TerminalPrompt | undefined {
      const call = hookCall(payload, spec);
      const { terminal, subagentTerminal = terminal } = questionOf(call) ?? {};
      return spec.subagent?.(call) === undefined ? terminal : subagentTerminal;
    },
    reply(payload: unknown, decision: Decision): string {
      const call = hookCall(payload, spec);
      const reply = questionOf(call)?.reply(call, decision);
      if (reply === undefined) {
        throw new AdapterError('invalid-payload', '$', 'this decision does not answer the call');
      }
      return reply;
    },
  };
  const terminals = Object.fromEntries(
    Object.entries(questions).map(([hook, { terminal }]) => [hook, terminal]),
  );
  return {
    agent,
    hooks: Object.freeze(Object.keys(spec.hooks)),
    questions: terminals,
    ...asking,
    create: (options) => createAdapter(spec, asking, options),
  };
}

function createAdapter(
  spec: AdapterSpec,
  asking: Pick<HookAdapter, 'question' | 'reply'>,
  options: AdapterOptions,
): HookAdapter {
  const { agent } = spec;
  const {
    host,
    redactor = createRedactor(),
    maxContentBytes = 262_144,
    maxSessions = 1000,
  } = options;
  const {
    now = Date.now,
    createId = () => createUlid(),
    namedRuns = spec.namedRuns === true,
  } = options;
  if (host === '') throw new RangeError('host must not be empty');
  const lowering: LowerOptions = {
    agent,
    ceilings: resolveCeilings(options),
    redactor,
    maxContentBytes: checkLimit('maxContentBytes', maxContentBytes),
  };
  const sessions = new BoundedMap<HookSession>(checkLimit('maxSessions', maxSessions));
  const sessionOf = (name: string): HookSession =>
    sessions.get(name) ?? new HookSession(agent, host, name);
  const inSession = (
    name: string,
    make: (session: HookSession) => readonly WireEvent[],
  ): readonly WireEvent[] => {
    const session = sessionOf(name);
    try {
      const events = make(session);
      sessions.set(name, session);
      return events;
    } catch (error) {
      // The session may have counted positions for Events that are now discarded. Forget it, so
      // that these positions can be used again.
      sessions.delete(name);
      throw error;
    }
  };

  const adapter: HookAdapter = {
    agent,
    stateTypes: [
      ...UNITS.keys(),
      ...REQUEST_ENDS,
      'attention.requested',
      'session.started',
      'session.ended',
      `x.${agent}.${UNFINISHED}`,
      `x.${agent}.session.ended`,
    ],
    ...asking,
    knows: (session) => sessions.has(session),
    forget: (session) => void sessions.delete(session),
    requests: (session) =>
      sessions
        .get(session)
        ?.requests()
        .map(({ memory }) => memory) ?? [],

    async restore(name, events, deleted) {
      const session = new HookSession(agent, host, name, deleted);
      for await (const event of events) {
        if (event.session === name && event.agent === agent) session.restore(event);
      }
      sessions.set(name, session);
    },

    read(
      payload,
      {
        idempotencyKey: key,
        isWaiting = false,
        expiresAt,
        ceiling,
        ceilings: categories,
        time: givenTime,
        events: reported,
      } = {},
    ) {
      if (key !== undefined && !isIdempotencyKey(key)) {
        throw new AdapterError('invalid-key', '$', 'the key of a call must be a ULID');
      }
      const call = hookCall(payload, spec);
      const { hook, session } = call;
      const { events, endedCalls } =
        reported === undefined ? mapCall(spec, call) : { events: reported };
      const request = requestMembers(isWaiting ? asking.question(payload) : undefined, expiresAt);
      const ceilings =
        ceiling === undefined
          ? lowering.ceilings
          : lowerCeilings(lowering.ceilings, resolveCeilings({ ceiling, ceilings: categories }));
      const run = spec.run?.(call);
      const time = givenTime ?? spec.time?.(call) ?? Number.NaN;
      const subagent = spec.subagent?.(call);
      // The turns and the end of a subagent are not those of the session.
      const kept = events.filter(
        ({ type = '' }) => subagent === undefined || !/^(?:run|session)\./.test(type),
      );
      return defined({
        v: RECORD_VERSION,
        agent,
        hook,
        session,
        time: Math.floor(time >= 0 && time <= MAX_TIME_MS ? time : now()),
        key,
        ...ceilings,
        run: isRunId(run) ? run : undefined,
        events: kept.map((event) =>
          recordEvent(
            event,
            vendorType(agent, hook),
            { request, subagent },
            { ...lowering, ceilings },
          ),
        ),
        // At the capture level `none`, a record has no ids of calls.
        endedCalls:
          endedCalls === undefined || ceilingOf(ceilings, 'tool.requested') === 'none'
            ? undefined
            : callIds(endedCalls),
      });
    },

    parse: (record) => parseRecord(record, lowering),

    place: (record) =>
      inSession(record.session, (session) => linkEvents(record, { session, createId, namedRuns })),

    append: (name, events) =>
      inSession(name, (session) =>
        events.map((event) =>
          session.place(
            { ...event, capture: captureOf(event) },
            { id: event.id, time: timeMs(event.time), run: event.run, cause: event.cause },
          ),
        ),
      ),

    handle: (payload, reading) => adapter.place(adapter.read(payload, reading)),

    identify({ key, session, events }) {
      // An Event about the agent has the source of the agent, not of the session.
      const source =
        events[0]?.type.startsWith('agent.') === true
          ? sourceUri({ host, agent })
          : sessionOf(session).source;
      return key === undefined ? undefined : { source, id: key };
    },

    createEvent(name, { type, subject, run, cause, data }) {
      const session = sessions.get(name);
      if (session === undefined) {
        throw new AdapterError(
          'unknown-session',
          '$.session',
          'this session is not in memory. Restore it first',
        );
      }
      const level = ceilingOf(lowering.ceilings, type);
      // If the Event answers a form, the fields of that form decide which values are content.
      const fields = session.request(subject)?.fields as readonly JsonObject[] | undefined;
      const shown =
        data === undefined
          ? { capture: lowerLevel(level, 'metadata') }
          : lowered(type, data, level, { subject, fields }, lowering);
      return session.place(defined({ type, subject, severity: SEVERITIES[type], ...shown }), {
        id: createId(),
        time: now(),
        run: run ?? session.run?.id,
        cause,
      });
    },
  };
  return adapter;
}

/** Returns the result of the table for a call. */
function mapCall(
  { hooks }: AdapterSpec,
  call: HookCall,
): Partial<EndedCalls> & { readonly events: readonly HookEvent[] } {
  // An unknown hook becomes an empty Event of the default type.
  if (!Object.hasOwn(hooks, call.hook)) return { events: [{}] };
  const mapped = hooks[call.hook]?.(call) ?? [];
  return 'endedCalls' in mapped ? { ...mapped, events: [] } : { events: [mapped].flat() };
}

/**
 * Returns how and until when a request can be answered. `terminal` is undefined if no hook waits
 * for the answer.
 */
function requestMembers(
  terminal: TerminalPrompt | undefined,
  expiresAt: number | undefined,
): JsonObject {
  // `oob` is out of band: only the terminal of the agent can answer.
  if (terminal === undefined) return { respond_via: ['oob'] };
  // A question that the terminal shows as well does not expire.
  if (terminal === 'meanwhile' || expiresAt === undefined) return { respond_via: ['control'] };
  return { respond_via: ['control'], expires_at: new Date(expiresAt).toISOString() };
}

/**
 * `x.{agent}.session.` and the name of the hook in snake case, where each inner capital starts a
 * word (AEP-0002 Annex A).
 */
function vendorType(agent: string, hook: string): string {
  const words = hook.replace(/(?<!^)(?=[A-Z])/g, '_').toLowerCase();
  return `x.${agent}.session.${words.replace(/[^a-z0-9_]/g, '_').slice(0, 64)}`;
}

/** Returns the valid ids of tool calls, as many as fit into a record. */
function callIds(ids: readonly unknown[]): readonly string[] {
  const fits = idBudget();
  return ids
    .filter(
      (id): id is string =>
        typeof id === 'string' && id !== '' && id.length <= MAX_IDENTIFIER_LENGTH,
    )
    .slice(0, MAX_CALLS)
    .filter(fits);
}
