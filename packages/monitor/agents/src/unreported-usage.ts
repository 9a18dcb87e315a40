// An agent's totals can include requests that have no line of their own, such as compactions. They
// also include subagents, whose responses are in other files.
import {
  ownTime,
  readUsageEvent,
  type ResponseTokens,
  rewindEvent,
  TokenSums,
  type TranscriptReader,
  type TranscriptStep,
  usageEvent,
} from '@aepkit/adapters/kit';
import { BoundedMap, tryParseJson } from '@aepkit/utils';

import { readTranscript } from './transcript-lines.js';
import { findSubagentTranscripts, type Transcript, TRANSCRIPT_FORMATS } from './transcripts.js';

type TranscriptFile = Pick<Transcript, 'agent' | 'path'>;

/**
 * A background subagent can respond this long after its session's last line. When in doubt, we
 * subtract its tokens rather than risk counting them twice.
 */
const LATE_MS = 3_600_000;

/** Caches the step ids in recent subagent files, for each session's reader. */
const stepIdCaches = new WeakMap<TranscriptReader, BoundedMap<ReadonlySet<string>>>();
const MAX_SUBAGENTS = 50;

/**
 * Resolves the steps that depend on other files, and passes the rest through:
 *
 * - A `surplus` becomes a usage Event, minus the subagents' tokens. It's dropped if any of their
 *   transcripts is unreadable.
 * - A `copyOf` step is dropped if the subagent's own transcript has it.
 * - A `rewoundFrom` step is given the time at which the undone turns began.
 *
 * @param reader the reader that produced the steps from `file`
 */
export async function completeSteps(
  file: TranscriptFile,
  reader: TranscriptReader,
  steps: readonly TranscriptStep[],
): Promise<readonly TranscriptStep[]> {
  if (steps.every((step) => (step.surplus ?? step.copyOf ?? step.rewoundFrom) === undefined)) {
    return steps;
  }
  const completed: TranscriptStep[] = [];
  for (const { surplus, copyOf, ...step } of steps) {
    if (copyOf !== undefined && (await loadSubagentStepIds(file, reader, copyOf)).has(step.id)) {
      continue;
    }
    if (surplus === undefined) {
      completed.push(...(await completeRewind(file, step).catch(() => [])));
      continue;
    }
    const period = { since: surplus.since, until: step.time + LATE_MS };
    const subagentUsage = await sumSubagents(file, reader, period).catch(() => undefined);
    if (subagentUsage === undefined) continue;
    const { models } = new TokenSums().add(surplus.models).subtract(subagentUsage);
    if (models.length > 0) completed.push({ ...step, events: [usageEvent(file.agent, ...models)] });
  }
  return completed;
}

async function completeRewind(
  file: TranscriptFile,
  { rewoundFrom, ...step }: TranscriptStep,
): Promise<readonly TranscriptStep[]> {
  if (rewoundFrom === undefined) return [step];
  const { folder, id, offset } = rewoundFrom;
  const [previousFile] = await findSubagentTranscripts(file, { folder, ids: [`${id}.jsonl`] });
  // A compressed file can only be read from its beginning.
  if (previousFile?.path.endsWith('.jsonl') !== true) return [];
  for await (const { lines } of readTranscript(previousFile.path, offset)) {
    const [line] = lines;
    if (line === undefined) continue;
    const rewind = { since: ownTime(tryParseJson(line)), until: step.time };
    return rewind.since > 0 ? [{ ...step, events: [rewindEvent(file.agent, rewind)] }] : [];
  }
  return [];
}

async function loadSubagentStepIds(
  file: TranscriptFile,
  parent: TranscriptReader,
  subagent: string,
): Promise<ReadonlySet<string>> {
  const cache = stepIdCaches.get(parent) ?? new BoundedMap<ReadonlySet<string>>(MAX_SUBAGENTS);
  stepIdCaches.set(parent, cache);
  const read = async (): Promise<ReadonlySet<string>> => {
    const steps = readSubagents(file, parent, { ids: [subagent] });
    return new Set(await Array.fromAsync(steps, ({ id }) => id).catch(() => []));
  };
  const ids = cache.get(subagent) ?? (await read());
  cache.set(subagent, ids);
  return ids;
}

async function sumSubagents(
  file: TranscriptFile,
  parent: TranscriptReader,
  { since, until }: Readonly<Record<'since' | 'until', number>>,
): Promise<readonly ResponseTokens[]> {
  const sums = new TokenSums();
  for await (const { time, events = [] } of readSubagents(file, parent, { since })) {
    if (time > since && time <= until) sums.add(events.flatMap(readUsageEvent));
  }
  return sums.models;
}

/** Yields the steps of subagents that were active after `since`, optionally filtered by id. */
async function* readSubagents(
  file: TranscriptFile,
  parent: TranscriptReader,
  { since = 0, ...filter }: { readonly since?: number; readonly ids?: readonly string[] },
): AsyncGenerator<TranscriptStep> {
  const format = await TRANSCRIPT_FORMATS.get(file.agent)?.();
  const location = parent.subagents?.();
  if (format === undefined || location === undefined) return;
  for (const { path, modifiedAt } of await findSubagentTranscripts(file, {
    ...location,
    ...filter,
  })) {
    if (modifiedAt < since) continue;
    const reader = format.createReader(path);
    for await (const { lines } of readTranscript(path)) {
      yield* lines.flatMap((line) => reader.read(line) ?? []);
    }
    yield* reader.end();
  }
}
