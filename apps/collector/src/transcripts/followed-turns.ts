import { setTimeout as sleep } from 'node:timers/promises';

import { followedTranscript, readTranscript, TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import type { HookRecord, TranscriptStep } from '@aepkit/emitter/hooks';
import type { EndpointLog } from '@aepkit/endpoint';
import type { WireEvent } from '@aepkit/envelope';

import { Slices } from '../slices.js';
import { FROM_TRANSCRIPTS, type TranscriptParts } from './import-file.js';
import type { LiveTokens } from './live-tokens.js';

/** Time between two reads of a transcript, in milliseconds. */
const POLL_MS = 500;
/** Maximum number of turns that are followed. An agent that was killed never ends its turn, so the oldest gives way. */
const MAX_TURNS = 32;
const UNREPORTED: readonly unknown[] = ['Interrupt', 'StopFailure', 'PermissionReply'];

/**
 * Adds to {@link LiveTokens} what some agents write only into their transcript: that a turn was interrupted or has failed, and that a person has
 * answered a permission prompt. Without it, such a session would seem to work or ask until its next prompt.
 */
export function followTurns(tokens: LiveTokens, { hookIngest }: TranscriptParts, log: EndpointLog): LiveTokens {
  const turns = new Map<string, AbortController>();
  const reads = new Set<Promise<unknown>>();

  const stop = (key: string): void => {
    turns.get(key)?.abort();
    turns.delete(key);
  };

  const store = async (start: HookRecord, path: string, { payload, time, events }: TranscriptStep, signal: AbortSignal): Promise<void> => {
    // Hooks know the turn under another name.
    const call = { ...payload, session_id: start.session, turn_id: null };
    const options = { time, events, ceiling: start.ceiling };
    const stored = await hookIngest.add(start, (adapter) => (signal.aborted ? [] : adapter.handle(call, options)), FROM_TRANSCRIPTS);
    hookCalled({ ...start, hook: payload.hook_event_name as string }, path, stored);
  };

  const follow = async (start: HookRecord, key: string): Promise<void> => {
    const turn = new AbortController();
    turns.set(key, turn);
    const format = await TRANSCRIPT_FORMATS.get(start.agent)?.();
    if (format?.followedFile === undefined) {
      stop(key);
      return;
    }
    for (const oldest of [...turns.keys()].slice(0, -MAX_TURNS)) stop(oldest);
    const reader = format.createReader();
    let offset = 0;
    while (await sleep(POLL_MS, true, { signal: turn.signal, ref: false }).catch(() => false)) {
      const file = await followedTranscript(start.agent, start.session);
      if (file === undefined || file.bytes <= offset) continue;
      const slices = new Slices();
      for await (const { lines, end } of readTranscript(file.path, offset)) {
        for (const line of lines) {
          await slices.next();
          const steps = reader.read(line)?.filter(({ time, payload }) => time > start.time && UNREPORTED.includes(payload.hook_event_name));
          for (const step of steps ?? []) await store(start, file.path, step, turn.signal);
        }
        if (turn.signal.aborted) return;
        offset = end;
      }
    }
  };

  function hookCalled(record: HookRecord, path: unknown, events: readonly WireEvent[]): void {
    tokens.hookCalled(record, path, events);
    const last = events.findLast(({ event }) => event.type.startsWith('run.'));
    if (last === undefined) return;
    const key = `${record.agent} ${record.session}`;
    stop(key);
    if (last.event.type !== 'run.started') return;
    const read: Promise<unknown> = follow(record, key)
      .catch((error: unknown) => {
        log.warn({ err: error, agent: record.agent }, 'cannot follow a turn in its transcript');
      })
      .finally(() => reads.delete(read));
    reads.add(read);
  }

  return {
    hookCalled,
    async close() {
      for (const key of turns.keys()) stop(key);
      await Promise.all(reads);
      await tokens.close();
    },
  };
}
