// Enriches a preview from the disk: the lines around an edit, the content that a write
// replaces, and whether a file is inside the session's project.
import { constants, lstat, open, realpath } from 'node:fs/promises';
import { isAbsolute, normalize, sep } from 'node:path';

import { isInFolder } from '@aepkit/agents/folders';
import { findProject } from '@aepkit/agents/installation/repository';
import type { Block, Preview } from '@aepkit/model/preview';
import { systemTimers, within } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

import { findExcerpts } from './excerpts.js';

const MAX_FILE_BYTES = 2_097_152;
/** Overwriting a larger file is shown without a diff. */
const MAX_REPLACED_BYTES = 262_144;
/** Only the first blocks of a preview are looked up. */
const MAX_LOOKUPS = 20;
/** A hung disk must not leave the card empty, but a busy one shouldn't cost it its context. */
const MAX_WAIT_MS = 5000;

/**
 * Adds each edit's excerpts, turns each `write` into `create` or `replace`, and makes paths inside
 * the worktree relative. Never rejects.
 * @param folder where the session was started
 */
export async function withFileInfo(preview: Preview, folder = ''): Promise<Preview> {
  // A path that wasn't located may lead somewhere else for us than for the agent.
  if (preview.obstacle !== undefined) return preview;
  const blocks = await within(systemTimers, MAX_WAIT_MS, enrichBlocks(preview.blocks, folder));
  return { ...preview, blocks: blocks ?? preview.blocks };
}

async function enrichBlocks(blocks: readonly Block[], folder: string): Promise<Block[]> {
  const worktree = isAbsolute(folder) ? (await findProject(folder)).worktree : undefined;
  const lookups = blocks.map(async (block, index) => {
    if (block.type === 'argument' || block.type === 'description' || !isAbsolute(block.name)) {
      return block;
    }
    const result = index < MAX_LOOKUPS ? await enrichBlock(block, worktree) : block;
    return worktree === undefined ? result : { ...result, name: toRelative(block.name, worktree) };
  });
  return await Promise.all(lookups);
}

/** Leaves a path absolute if it isn't normalized, or would end up looking like `~/.ssh`. */
function toRelative(path: string, worktree: string): string {
  const rest = path.slice(worktree.length + sep.length);
  const isInside = path.startsWith(worktree + sep) && normalize(path) === path;
  return isInside && /^[^~]/.test(rest) ? rest : path;
}

async function enrichBlock(block: Block, worktree: string | undefined): Promise<Block> {
  const { type, name: path } = block;
  try {
    if (type === 'edit') {
      const content = await readInside(worktree, path, MAX_FILE_BYTES);
      return content === undefined ? block : { ...block, excerpts: findExcerpts(content, block) };
    }
    if (type !== 'write') return block;
    await lstat(path);
    const replaced = await readInside(worktree, path, MAX_REPLACED_BYTES).catch(() => undefined);
    return { ...block, type: 'replace', before: replaced };
  } catch (error) {
    return type === 'write' && errorCode(error) === 'ENOENT' ? { ...block, type: 'create' } : block;
  }
}

/** Reads a text file. A request must not be a way to learn about files outside the project. */
async function readInside(
  worktree: string | undefined,
  path: string,
  maxBytes: number,
): Promise<string | undefined> {
  const real = await realpath(path);
  if (worktree === undefined || !isInFolder(real, worktree)) return undefined;
  // The agent chooses the path. Opening a device can have side effects, and a pipe would block.
  const stats = await lstat(real);
  if (!stats.isFile() || stats.size > maxBytes) return undefined;
  await using file = await open(real, constants.O_RDONLY | constants.O_NONBLOCK);
  const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(stats.size) });
  const content = buffer.toString('utf8', 0, bytesRead);
  return content.includes('\0') ? undefined : content;
}
