// Remembers recent call inputs, to detect when an agent repeats itself.

/** Keeps an activity's size bounded. An older input counts as new. */
const MAX_RECENT_INPUTS = 40;

/** A tuple to save space, since every database commit stores all recent inputs as JSON. */
export type RecentInput = [
  digest: string,
  firstCall: number,
  timesSeen: number,
  lastMs: number | null,
];

/** Counts an input and marks it as the most recent. */
export function countInput(
  inputs: RecentInput[],
  digest: string,
  call: number,
): { readonly firstCall: number; readonly timesSeen: number } {
  const entry = findEntry(inputs, digest);
  if (entry !== undefined) inputs.splice(inputs.indexOf(entry), 1);

  const [_digest, firstCall, timesBefore, lastMs] = entry ?? [digest, call, 0, null];
  const timesSeen = timesBefore + 1;
  inputs.push([digest, firstCall, timesSeen, lastMs]);
  if (inputs.length > MAX_RECENT_INPUTS) inputs.shift();
  return { firstCall, timesSeen };
}

/** Stores how long a call with this input took, if the input is a recent one. */
export function setLastDuration(
  inputs: RecentInput[],
  digest: string | null,
  ms: number | null,
): void {
  const entry = findEntry(inputs, digest);
  if (entry === undefined) return;
  const [entryDigest, firstCall, timesSeen] = entry;
  inputs[inputs.indexOf(entry)] = [entryDigest, firstCall, timesSeen, ms];
}

/** Returns how many milliseconds the last call with this input took, or null if unknown. */
export function findLastDuration(
  inputs: readonly RecentInput[],
  digest: string | null,
): number | null {
  const [_digest, _firstCall, _timesSeen, lastMs = null] = findEntry(inputs, digest) ?? [];
  return lastMs;
}

function findEntry(inputs: readonly RecentInput[], digest: string | null): RecentInput | undefined {
  return inputs.find(([entryDigest]) => entryDigest === digest);
}
