// An agent can state totals that include requests without a line of their own, such as compactions.
// They also include its subagents, whose answers are in other files.
import {
  readUsageEvent,
  type ResponseTokens,
  TokenSums,
  type TranscriptReader,
  type TranscriptStep,
  usageEvent,
} from '@aepkit/adapter-kit';

import { readTranscript } from './transcript-lines.js';
import { findSubagentTranscripts, type Transcript, TRANSCRIPT_FORMATS } from './transcripts.js';

type TranscriptFile = Pick<Transcript, 'agent' | 'path'>;

/**
 * A subagent in the background can answer this long after the last line of its session, in
 * milliseconds. In doubt, its tokens are taken off: they must not count twice.
 */
const LATE_MS = 3_600_000;

/**
 * Turns the `surplus` of steps into Events, without the tokens that the transcripts of subagents
 * have. If one of these is unreadable, the surplus is left out. Other steps stay as they are.
 *
 * @param reader the reader of `file` that has made the steps
 */
export async function completeSteps(
  file: TranscriptFile,
  reader: TranscriptReader,
  steps: readonly TranscriptStep[],
): Promise<readonly TranscriptStep[]> {
  if (steps.every(({ surplus }) => surplus === undefined)) return steps;
  const completed: TranscriptStep[] = [];
  for (const { surplus, ...step } of steps) {
    if (surplus === undefined) {
      completed.push(step);
      continue;
    }
    const period = { since: surplus.since, until: step.time + LATE_MS };
    const ofSubagents = await sumSubagents(file, reader, period).catch(() => undefined);
    if (ofSubagents === undefined) continue;
    const { models } = new TokenSums().add(surplus.models).subtract(ofSubagents);
    if (models.length > 0) completed.push({ ...step, events: [usageEvent(file.agent, ...models)] });
  }
  return completed;
}

async function sumSubagents(
  file: TranscriptFile,
  parent: TranscriptReader,
  { since, until }: Readonly<Record<'since' | 'until', number>>,
): Promise<readonly ResponseTokens[]> {
  const format = await TRANSCRIPT_FORMATS.get(file.agent)?.();
  const place = parent.subagents?.();
  if (format === undefined || place === undefined) return [];

  const sums = new TokenSums();
  const add = (steps: readonly TranscriptStep[] = []): void => {
    for (const { time, events = [] } of steps) {
      if (time > since && time <= until) sums.add(events.flatMap(readUsageEvent));
    }
  };
  for (const { path, modifiedAt } of await findSubagentTranscripts(file, place)) {
    if (modifiedAt < since) continue;
    const reader = format.createReader(path);
    for await (const { lines } of readTranscript(path)) {
      for (const line of lines) add(reader.read(line));
    }
    add(reader.end());
  }
  return sums.models;
}
