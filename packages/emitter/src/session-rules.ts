import { isAck } from '@aepkit/envelope/internal';
import {
  type EventInfo,
  isFinal,
  MAX_REQUESTS,
  REQUEST_ENDS,
  requestSize,
  RUN_ENDS,
  SessionState,
} from '@aepkit/taxonomy/producer';
import { BoundedMap, own, ownString } from '@aepkit/utils';

import type { Draft } from './draft.js';
import type { SessionMemory } from './epoch-store.js';
import { EmitterError } from './errors.js';

/**
 * A session remembers at most this many of each: runs, tool calls, closed requests, acks and keys
 * of `state.*` Events.
 */
const MAX_REMEMBERED = 10_000;
/** Maximum length of the options and fields of all open requests, as JSON. */
const MAX_REQUESTS_LENGTH = 4_194_304;

/** The state of a program's session. It rejects Events that contradict earlier ones. */
export class SessionRules extends SessionState {
  readonly #closedRequests = new BoundedMap<true>(MAX_REMEMBERED);
  readonly #ackedCommands = new BoundedMap<true>(MAX_REMEMBERED);
  /**
   * The latest `rev` for each `key` of `state.snapshot` and `state.delta` Events, or -1 if there is
   * none.
   */
  readonly #revisions = new BoundedMap<number>(MAX_REMEMBERED);
  readonly #isNew: boolean;

  /** `isNew`: the session starts in this process, so all its Events are known. */
  constructor(isNew: boolean) {
    super(MAX_REMEMBERED);
    this.#isNew = isNew;
  }

  /**
   * Adds what an epoch store remembers. A request stays closed if an Event in the option `history`
   * of the session has closed it.
   */
  remember({ ended = false, closedRuns = [], requests = [] }: SessionMemory): void {
    this.ended ||= ended;
    // The store does not know how a run ended. Any end has the same effect here.
    for (const run of closedRuns) this.runs.set(run, { type: 'run.finished' });
    for (const request of requests) {
      if (!this.#closedRequests.has(request.id) && !this.openRequests.has(request.id)) {
        this.addRequest({ ...request });
      }
    }
  }

  /** Returns whether a run has ended, or certainly never existed in this session. */
  lacksRun(run: string): boolean {
    return this.hasEnded(run) || (this.#isNew && this.runs.evicted === 0 && !this.runs.has(run));
  }

  /** Returns whether a tool call of this session has used an id. */
  hasCall(id: string): boolean {
    return this.findUnit({ type: 'tool.requested', data: { tool: { call_id: id } } }) !== undefined;
  }

  /** Throws {@link EmitterError} if the Event would break a rule of the session. */
  check(event: Draft): void {
    const { type, cause = '' } = event;
    this.#checkEnds(event);
    if (isAck(type) && this.#ackedCommands.has(cause)) {
      throw new EmitterError('second-ack', 'a command can have only one ack', { path: '$.cause' });
    }
    if (type === 'state.delta') this.#checkDelta(event);
    if (type === 'attention.requested') this.#checkRoom(event);
    else if (type.startsWith('attention.')) this.#checkRequestIsOpen(event);
  }

  override apply(event: EventInfo & { readonly id: string }): void {
    super.apply(event);
    const { type, subject = '', cause = '' } = event;
    if (REQUEST_ENDS.has(type)) this.#closedRequests.set(subject, true);
    if (isAck(type)) this.#ackedCommands.set(cause, true);
    if (type !== 'state.snapshot' && type !== 'state.delta') return;
    const { key, revision } = parseStateKey(event);
    const previous = type === 'state.delta' ? this.#revisions.get(key) : undefined;
    this.#revisions.set(key, revision ?? previous ?? -1);
  }

  #checkEnds(event: Draft): void {
    const { type, late } = event;
    if (this.ended && type === 'session.ended') throw secondEnd('session', '$.type');
    if (this.ended && late !== true) {
      throw new EmitterError(
        'session-ended',
        'the session has ended. Set late for Events after that',
        { path: '$.session' },
      );
    }
    // `isFinal`: the Event ends a run or a tool call. `findUnit` returns the previous Event of that
    // run or call.
    if (isFinal(event) && isFinal(this.findUnit(event))) {
      throw RUN_ENDS.has(type)
        ? secondEnd('run', '$.run')
        : secondEnd('tool call', '$.data.tool.call_id');
    }
  }

  #checkRequestIsOpen({ subject = '' }: EventInfo): void {
    if (this.openRequests.has(subject)) return;
    if (this.#closedRequests.has(subject)) throw secondEnd('request', '$.subject');
    throw new EmitterError('unknown-request', 'must be the id of an open request of this session', {
      path: '$.subject',
    });
  }

  #checkRoom({ data }: EventInfo): void {
    const { size, totalSize } = this.openRequests;
    if (size < MAX_REQUESTS && totalSize + requestSize(data) <= MAX_REQUESTS_LENGTH) return;
    throw new EmitterError(
      'too-many-requests',
      `a session can have ${MAX_REQUESTS} open requests with ${MAX_REQUESTS_LENGTH} characters. Resolve some`,
    );
  }

  /**
   * A change must follow a snapshot of its key (AEP-0002 §5.4). The patch is not applied, because
   * that would need a copy of the state.
   */
  #checkDelta(event: EventInfo): void {
    const delta = own(event.data, 'delta');
    const invalid = Array.isArray(delta)
      ? delta.findIndex((operation) => !isOperation(operation))
      : -1;
    if (invalid >= 0) {
      throw new EmitterError('invalid-delta', 'must be an operation of RFC 6902', {
        path: `$.data.delta[${invalid}]`,
      });
    }
    const { key, revision = Infinity } = parseStateKey(event);
    const reached = this.#revisions.get(key);
    if (reached === undefined) {
      throw new EmitterError('invalid-delta', 'emit a state.snapshot with this key first', {
        path: '$.data.key',
      });
    }
    if (revision <= reached) {
      throw new EmitterError('invalid-delta', 'must be a later revision', { path: '$.data.rev' });
    }
  }
}

function secondEnd(unit: string, path: string): EmitterError {
  return new EmitterError(
    'second-terminal',
    `the ${unit} has ended before, and can end only once`,
    { path },
  );
}

/**
 * Returns `key` and `rev` of a `state.*` Event. All Events without a `key` describe the same state.
 */
function parseStateKey({ data }: EventInfo): {
  readonly key: string;
  readonly revision: number | undefined;
} {
  const revision = own(data, 'rev');
  return {
    key: JSON.stringify(ownString(data, 'key') ?? null),
    revision: typeof revision === 'number' ? revision : undefined,
  };
}

function isOperation(operation: unknown): boolean {
  // A JSON Pointer (RFC 6901). An empty string is a valid one, so a missing member needs another
  // default.
  const hasPointer = (name: string): boolean =>
    /^(?:\/(?:[^~/]|~[01])*)*$/.test(ownString(operation, name) ?? 'missing');
  const op = own(operation, 'op');
  if (op === 'add' || op === 'replace' || op === 'test') {
    return hasPointer('path') && own(operation, 'value') !== undefined;
  }
  if (op === 'move' || op === 'copy') return hasPointer('path') && hasPointer('from');
  return op === 'remove' && hasPointer('path');
}
