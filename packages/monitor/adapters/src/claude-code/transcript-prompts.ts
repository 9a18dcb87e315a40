// The prompts that start a Claude Code transcript's turns.
import type { JsonObject } from '@aepkit/envelope';

import { firstString } from '../kit/index.js';
import { PLAN_INTRODUCTION, type UserInput } from './transcript-line.js';

/** Prompts that start a turn together are written within this interval. */
export const BATCH_MS = 250;

export interface Prompt extends UserInput {
  readonly uuid: string;
  readonly time: number;
  readonly run: string;
  readonly cwd: string | undefined;
  readonly branch: string | undefined;
  /** Whether it was written before the previous turn's end, as a queued prompt is after Esc. */
  readonly isEarly: boolean;
  /** Whether the agent gave the turn an id. Versions before 2.1 don't. */
  readonly isNamed: boolean;
  /** In a copy from another session, the id that the turn had there. */
  readonly originalRun: string | undefined;
}

export function createPrompt(input: UserInput, line: JsonObject, time: number): Prompt {
  const uuid = firstString(line, 'uuid') ?? '';
  const name = firstString(line, 'promptId');
  return {
    ...input,
    uuid,
    time,
    run: name ?? uuid,
    isNamed: name !== undefined,
    originalRun: name === undefined ? firstString(line, 'turnPromptId') : undefined,
    isEarly: false,
    cwd: firstString(line, 'cwd'),
    branch: firstString(line, 'gitBranch'),
  };
}

/**
 * Returns a copied prompt as the start of a turn that has moved to this session. It gets the id of
 * the first response here, since the original is stored under its own.
 */
export function toMovedPrompt(
  prompt: Prompt | undefined,
  response: JsonObject,
  time: number,
): Prompt | undefined {
  if (prompt?.originalRun === undefined) return undefined;
  return { ...prompt, uuid: firstString(response, 'uuid') ?? '', run: prompt.originalRun, time };
}

/**
 * Returns whether two lines belong to one prompt. Prompts that were queued together form one turn,
 * and version 2.0 writes a line per content block when it copies a session.
 */
export function isSamePrompt(first: Prompt, next: Prompt): boolean {
  if (first.kind !== next.kind || Math.abs(next.time - first.time) >= BATCH_MS) return false;
  return next.kind === 'queued' || (next.kind === 'prompt' && !next.isNamed);
}

export function isUnannounced({ kind }: Prompt): boolean {
  return kind === 'queued' || kind === 'shell' || kind === 'plan';
}

/**
 * Returns the step id of a turn's end. It leaves out the session, so that a fork's copy isn't
 * stored again. But after "clear context", 2.1.74 to 2.1.80 gave a plan the previous session's
 * prompt id.
 */
export function toEndId({ prompt, uuid, run }: Prompt): string {
  return `end ${prompt.startsWith(PLAN_INTRODUCTION) ? uuid : run}`;
}
