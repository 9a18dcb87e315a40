import type { HookRecord, TranscriptStep } from '@aepkit/adapter-kit';
import { followedTranscript, TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import { type WireEvent } from '@aepkit/envelope';
import type { Log } from '@aepkit/plugin';
import { backgroundTimers, delay } from '@aepkit/utils';

import { readNewSteps } from './cursor.js';
import { FROM_TRANSCRIPTS, type TranscriptParts } from './import-file.js';
import type { LiveTokens } from './live-tokens.js';

/** Time between two reads of a transcript, in milliseconds. */
const POLL_MS = 500;
/**
 * Maximum number of turns that are followed. An agent that was killed never ends its turn, so the
 * oldest gives way.
 */
const MAX_TURNS = 32;
const UNREPORTED_HOOKS: readonly unknown[] = ['Interrupt', 'StopFailure', 'PermissionReply'];

/**
 * Follows turns of agents whose transcript format has a `followedFile`, which today is Copilot CLI.
 * It writes only into its transcript that a turn was interrupted or has failed, and that a person
 * has answered a permission prompt. Such a session would seem to work or ask until its next prompt.
 * The timer of {@link LiveTokens} does not cover this: it adds tokens and errors to stored turns,
 * while these lines stand in for missing hook calls.
 */
export function followTurns(
  tokens: LiveTokens,
  { hookIngest }: TranscriptParts,
  log: Log,
): LiveTokens {
  const turns = new Map<string, AbortController>();
  const reads = new Set<Promise<unknown>>();

  const stop = (turnKey: string): void => {
    turns.get(turnKey)?.abort();
    turns.delete(turnKey);
  };

  const store = async (
    start: HookRecord,
    { payload, time, events }: TranscriptStep,
    { path, signal }: { readonly path: string; readonly signal: AbortSignal },
  ): Promise<void> => {
    // Remove the turn id, because the hooks of this agent do not use the ids of the transcript.
    const call = { ...payload, session_id: start.session, turn_id: null };
    const options = { time, events, ceiling: start.ceiling, ceilings: start.ceilings };
    const stored = await hookIngest.add(
      start,
      (adapter) => (signal.aborted ? [] : adapter.handle(call, options)),
      FROM_TRANSCRIPTS,
    );
    hookCalled({ ...start, hook: payload.hook_event_name as string }, path, stored);
  };

  const follow = async (start: HookRecord, turnKey: string): Promise<void> => {
    const turn = new AbortController();
    turns.set(turnKey, turn);
    const format = await TRANSCRIPT_FORMATS.get(start.agent)?.();
    if (format?.followedFile === undefined) {
      stop(turnKey);
      return;
    }
    for (const oldest of [...turns.keys()].slice(0, -MAX_TURNS)) stop(oldest);

    const cursor = { reader: format.createReader(), offset: 0 };
    while (await delay(backgroundTimers, POLL_MS, turn.signal)) {
      const file = await followedTranscript(start.agent, start.session);
      if (file === undefined || file.bytes <= cursor.offset) continue;
      for await (const steps of readNewSteps(file.path, cursor)) {
        const unreported = steps.filter(
          ({ time, payload }) =>
            time > start.time && UNREPORTED_HOOKS.includes(payload.hook_event_name),
        );
        for (const step of unreported) {
          await store(start, step, { path: file.path, signal: turn.signal });
        }
        if (turn.signal.aborted) return;
      }
    }
  };

  function hookCalled(record: HookRecord, path: unknown, events: readonly WireEvent[]): void {
    tokens.hookCalled(record, path, events);
    const last = events.findLast(({ event }) => event.type.startsWith('run.'));
    if (last === undefined) return;

    const turnKey = `${record.agent} ${record.session}`;
    stop(turnKey);
    if (last.event.type !== 'run.started') return;

    const read: Promise<unknown> = follow(record, turnKey)
      .catch((error: unknown) => {
        log.warn({ err: error, agent: record.agent }, 'cannot follow a turn in its transcript');
      })
      .finally(() => reads.delete(read));
    reads.add(read);
  }

  return {
    hookCalled,
    async close() {
      for (const turnKey of turns.keys()) stop(turnKey);
      await Promise.all(reads);
      await tokens.close();
    },
  };
}
