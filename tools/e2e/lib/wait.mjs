// Waiting for conditions. Scenarios use this instead of fixed times.
import { setTimeout as pause } from 'node:timers/promises';

const seconds = (name, fallback) => 1000 * Number(process.env[name] ?? fallback);

/** How long aepkit may take to agree with the terminal. */
export const PATIENCE_MS = seconds('PATIENCE', 20);
/** How long an agent or a monitor may take to start, or to show something. */
export const AGENT_PATIENCE_MS = seconds('AGENT_PATIENCE', 90);

/** The agent did not do what the scenario assumes. That says nothing about aepkit. */
export class BrokenScenario extends Error {}

/** This machine lacks a program that the scenario needs. */
export class SkippedScenario extends Error {}

/** Abort this to make all waiting fail, so that each scenario cleans up as usual. */
export const interruption = new AbortController();

/** Returns the first truthy result of `look`, or undefined. The last look starts after `ms`. */
export async function poll(look, ms, everyMs = 150) {
  const deadline = performance.now() + ms;
  for (;;) {
    interruption.signal.throwIfAborted();
    const isLast = performance.now() >= deadline;
    const result = await look();
    if (result) return result;
    if (isLast) return undefined;
    await pause(everyMs);
  }
}

/** Waits for something that the scenario takes for granted. */
export async function until(what, look) {
  const result = await poll(look, AGENT_PATIENCE_MS);
  if (!result) throw new BrokenScenario(`waited in vain until ${what}`);
  return result;
}
