// Splits a log file into pieces, which are named after their position in it. That has to work on a
// nearly full disk, so pieces are moved off the end one at a time. The step that's under way is
// recorded in a file name, which takes no space, and the next start finishes it after a crash.
import { createReadStream, createWriteStream } from 'node:fs';
import { open, readdir, rm, stat, truncate } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';

import {
  isDiskFull,
  orMissing,
  renameWithRetries,
  syncFile,
  syncFolder,
} from '@aepkit/utils/files';

const PIECE_SUFFIX = /(?:\.piece-(\d+))?\.jsonl$/;
const UNFINISHED = /^(.+\.jsonl)\.(?:tail-(\d+)|shift-(\d+)-(\d+))$/;
const MAX_SHIFT_BYTES = 16_777_216;
/** A shift over a shorter distance would take too many steps, and free too little. */
const MIN_SHIFT_SHARE = 1 / 256;

/**
 * Turns a file into pieces that start at `positions`, and deletes what precedes the first. If it
 * fails, call {@link finishSplits} before reading the folder.
 */
export async function splitFile(path: string, positions: readonly number[]): Promise<void> {
  const [start = 0] = positions;
  const pending = positions.filter((position) => position > 0);
  try {
    for (const position of pending.toReversed()) {
      await moveTail(path, position);
      pending.pop();
    }
    if (start > 0) await rm(path);
  } catch (error) {
    const minDistance = Math.min((await stat(path)).size * MIN_SHIFT_SHARE, MAX_SHIFT_BYTES);
    if (!isDiskFull(error) || start < minDistance) throw error;
    await renameWithRetries(path, shiftPath(path, start, 0));
    await shift(path, start, 0);
    const rest = pending.map((position) => position - start);
    await splitFile(piecePath(path, start), rest);
  }
}

/** Finishes or undoes the step that a crash has interrupted. */
export async function finishSplits(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    const [, file, position, distance, movedBytes] = UNFINISHED.exec(name) ?? [];
    if (file === undefined) continue;
    const path = join(folder, file);
    if (position === undefined) await shift(path, Number(distance), Number(movedBytes));
    else await settleTail(path, Number(position));
  }
}

/**
 * Returns the position before which a file's pieces have to start, for their names to sort before
 * the next file. That only matters to a piece that an erasure has made longer.
 */
export function findSplitLimit(path: string, nextPath = ''): number {
  const isSibling = path.replace(PIECE_SUFFIX, '') === nextPath.replace(PIECE_SUFFIX, '');
  return isSibling ? originOf(nextPath) - originOf(path) : Infinity;
}

function originOf(path: string): number {
  return Number(PIECE_SUFFIX.exec(path)?.[1] ?? 0);
}

function piecePath(path: string, position: number): string {
  const digits = String(originOf(path) + position).padStart(12, '0');
  return path.replace(PIECE_SUFFIX, `.piece-${digits}.jsonl`);
}

async function moveTail(path: string, position: number): Promise<void> {
  try {
    await pipeline(
      createReadStream(path, { start: position }),
      createWriteStream(`${path}.tail-${position}`, { mode: 0o600, flush: true }),
    );
    await syncFolder(dirname(path));
    await truncate(path, position);
    await syncFile(path);
  } finally {
    await settleTail(path, position);
  }
}

/** The copy of a tail is complete if the original has been truncated. */
async function settleTail(path: string, position: number): Promise<void> {
  const copy = `${path}.tail-${position}`;
  const size = (await orMissing(stat(path)))?.size ?? 0;
  if (size > position) await rm(copy, { force: true });
  else await renameWithRetries(copy, piecePath(path, position));
}

function shiftPath(path: string, distance: number, movedBytes: number): string {
  return `${path}.shift-${distance}-${movedBytes}`;
}

/**
 * Drops a file's first `distance` bytes without needing any space, by moving the rest over them. No
 * step is longer than that distance, so it doesn't overwrite its own source, and can be repeated.
 */
async function shift(path: string, distance: number, alreadyMoved: number): Promise<void> {
  const space = Buffer.allocUnsafe(Math.min(distance, MAX_SHIFT_BYTES));
  let moved = alreadyMoved;
  const file = await open(shiftPath(path, distance, moved), 'r+');
  try {
    for (;;) {
      await syncFolder(dirname(path));
      const { bytesRead } = await file.read(space, { position: distance + moved });
      if (bytesRead === 0) break;
      const { bytesWritten } = await file.write(space, 0, bytesRead, moved);
      await file.datasync();
      const before = shiftPath(path, distance, moved);
      moved += bytesWritten;
      await renameWithRetries(before, shiftPath(path, distance, moved));
    }
    await file.truncate(moved);
    await file.datasync();
  } finally {
    await file.close();
  }
  await renameWithRetries(shiftPath(path, distance, moved), piecePath(path, distance));
}
