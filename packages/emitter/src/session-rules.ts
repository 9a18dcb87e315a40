import { isAck } from '@aepkit/envelope/internal';
import {
  type EventInfo,
  isFinal,
  MAX_REQUESTS,
  REQUEST_ENDS,
  requestSize,
  RUN_ENDS,
  SessionState,
} from '@aepkit/taxonomy/internal';
import { BoundedMap, own, ownString } from '@aepkit/utils';

import type { Draft } from './draft.js';
import type { SessionMemory } from './epoch-store.js';
import { EmitterError } from './errors.js';

/** The limit for each of runs, tool calls, closed requests, acks and `state.*` keys. */
const MAX_REMEMBERED = 10_000;
/** Maximum total JSON length of the open requests' options and fields. */
const MAX_REQUESTS_LENGTH = 4_194_304;
/** RFC 6901. */
const JSON_POINTER = /^(?:\/(?:[^~/]|~[01])*)*$/;

/** Session state that also rejects Events that contradict earlier ones. */
export class SessionRules extends SessionState {
  readonly #closedRequests = new BoundedMap<true>(MAX_REMEMBERED);
  readonly #ackedCommands = new BoundedMap<true>(MAX_REMEMBERED);
  /**
   * The latest `rev` for each `key` of `state.snapshot` and `state.delta` Events, or -1 if there is
   * none.
   */
  readonly #revisions = new BoundedMap<number>(MAX_REMEMBERED);
  readonly #isNew: boolean;

  /** @param isNew whether the session starts in this process, so that all its Events are known */
  constructor(isNew: boolean) {
    super(MAX_REMEMBERED);
    this.#isNew = isNew;
  }

  /** Merges in the epoch store's state, without reopening requests that `history` has closed. */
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

  /** Whether a tool call id has already been used in this session. */
  hasCall(id: string): boolean {
    return this.findUnit({ type: 'tool.requested', data: { tool: { call_id: id } } }) !== undefined;
  }

  /** @throws {@link EmitterError} if the Event would break a rule of the session */
  check(event: Draft): void {
    const { type, cause = '' } = event;
    this.#checkEnds(event);
    if (isAck(type) && this.#ackedCommands.has(cause)) {
      throw new EmitterError('second-ack', 'a command can have only one ack', { path: '$.cause' });
    }
    if (type === 'state.delta') this.#checkDelta(event);
    if (type === 'attention.requested') this.#checkRequestCapacity(event);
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
    if (this.ended && type === 'session.ended') throw alreadyEndedError('session', '$.type');
    if (this.ended && late !== true) {
      throw new EmitterError(
        'session-ended',
        'the session has ended. Pass late: true to emit anyway',
        { path: '$.session' },
      );
    }
    if (isFinal(event) && isFinal(this.findUnit(event))) {
      throw RUN_ENDS.has(type)
        ? alreadyEndedError('run', '$.run')
        : alreadyEndedError('tool call', '$.data.tool.call_id');
    }
  }

  #checkRequestIsOpen({ subject = '' }: EventInfo): void {
    if (this.openRequests.has(subject)) return;
    if (this.#closedRequests.has(subject)) throw alreadyEndedError('request', '$.subject');
    throw new EmitterError('unknown-request', 'must be the id of an open request of this session', {
      path: '$.subject',
    });
  }

  #checkRequestCapacity({ data }: EventInfo): void {
    const { size, totalSize } = this.openRequests;
    if (size < MAX_REQUESTS && totalSize + requestSize(data) <= MAX_REQUESTS_LENGTH) return;
    throw new EmitterError(
      'too-many-requests',
      `a session is limited to ${MAX_REQUESTS} open requests, totaling ${MAX_REQUESTS_LENGTH} characters. Resolve some first`,
    );
  }

  /**
   * A delta must follow a snapshot with the same key (AEP-0002 §5.4). We don't apply the patch,
   * since that would mean keeping a copy of the state.
   */
  #checkDelta(event: EventInfo): void {
    const delta = own(event.data, 'delta');
    const invalidIndex = Array.isArray(delta)
      ? delta.findIndex((operation) => !isOperation(operation))
      : -1;
    if (invalidIndex >= 0) {
      throw new EmitterError('invalid-delta', 'must be an RFC 6902 operation', {
        path: `$.data.delta[${invalidIndex}]`,
      });
    }
    const { key, revision = Infinity } = parseStateKey(event);
    const currentRevision = this.#revisions.get(key);
    if (currentRevision === undefined) {
      throw new EmitterError('invalid-delta', 'emit a state.snapshot with this key first', {
        path: '$.data.key',
      });
    }
    if (revision <= currentRevision) {
      throw new EmitterError('invalid-delta', 'must be a later revision', { path: '$.data.rev' });
    }
  }
}

function alreadyEndedError(unit: string, path: string): EmitterError {
  return new EmitterError('second-terminal', `the ${unit} has already ended`, { path });
}

/** Reads a `state.*` Event's `key` and `rev`. Events without a `key` all share one state. */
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
  const hasPointer = (name: string): boolean => {
    const pointer = ownString(operation, name);
    return pointer !== undefined && JSON_POINTER.test(pointer);
  };
  const op = own(operation, 'op');
  if (op === 'add' || op === 'replace' || op === 'test') {
    return hasPointer('path') && own(operation, 'value') !== undefined;
  }
  if (op === 'move' || op === 'copy') return hasPointer('path') && hasPointer('from');
  return op === 'remove' && hasPointer('path');
}
