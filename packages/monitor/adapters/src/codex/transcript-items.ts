// Reads the items that Codex writes when a call has ended. In code mode, they are the only lines
// about the calls of a script.
import { type FileDiff, own, ownString } from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { isObject } from '@aepkit/utils';

import { type FileChange, formatPatch, toDiffs } from './patches.js';
import { type ToolUse, unwrapCommand } from './transcript-line.js';

/** Returns whether Codex writes an item for each call of a tool that has run. */
export function hasItems(tool: string): boolean {
  return /^(?:Bash$|apply_patch$|view_image$|mcp__|(?:list|read)_mcp_resource)/.test(tool);
}

/** Returns the call that an item is about, and its output. Undefined for other items. */
export function parseItem(
  item: JsonValue | undefined,
): { readonly call: ToolUse; readonly output: JsonValue } | undefined {
  switch (ownString(item, 'type')) {
    case 'CommandExecution': {
      const input = { command: unwrapCommand(own(item, 'command')) };
      return { call: { name: 'Bash', input }, output: readCommandOutput(item) };
    }
    case 'FileChange': {
      const input = { command: formatPatch(readChanges(own(item, 'changes'))) };
      const output = `${ownString(item, 'stdout') ?? ''}${ownString(item, 'stderr') ?? ''}`;
      return { call: { name: 'apply_patch', input }, output };
    }
    case 'McpToolCall': {
      const call = { name: readMcpName(item), input: own(item, 'arguments') ?? null };
      return { call, output: own(item, 'result') ?? own(item, 'error') ?? null };
    }
    case 'ImageView': {
      const path = ownString(item, 'path')?.replace(/^file:\/\//, '') ?? null;
      return { call: { name: 'view_image', input: { path } }, output: null };
    }
    default:
      return undefined;
  }
}

/** Returns what the patch of an item has done. Other items, and a failed patch, have no diffs. */
export function readDiffs(item: JsonValue | undefined): readonly FileDiff[] {
  const isApplied = own(item, 'type') === 'FileChange' && own(item, 'status') === 'completed';
  return isApplied ? toDiffs(readChanges(own(item, 'changes'))) : [];
}

/** Returns the item that later versions write in place of the event `patch_apply_end`. */
export function toFileChange(event: JsonValue | undefined): JsonValue {
  const status = own(event, 'success') === true ? 'completed' : 'failed';
  const id = ownString(event, 'call_id') ?? null;
  return { status, ...(isObject(event) ? event : {}), id, type: 'FileChange' };
}

/** A failed command gets its exit code first, as in the output of a direct call. */
function readCommandOutput(item: JsonValue | undefined): string {
  const output = ownString(item, 'aggregated_output') ?? '';
  const code = own(item, 'exit_code');
  return typeof code === 'number' && code !== 0 ? `Exit code: ${code}\n${output}` : output;
}

/** The tools for resources are Codex's own, and hooks name them without a server. */
function readMcpName(item: JsonValue | undefined): string {
  const server = ownString(item, 'server') ?? '';
  const tool = ownString(item, 'tool') ?? '';
  return hasItems(tool) ? tool : `mcp__${server}__${tool}`;
}

function readChanges(changes: JsonValue | undefined): readonly FileChange[] {
  return Object.entries(isObject(changes) ? changes : {}).map(([path, change]) => ({
    path,
    type: ownString(change, 'type'),
    text: ownString(change, 'unified_diff') ?? ownString(change, 'content') ?? '',
    movedTo: ownString(change, 'move_path'),
  }));
}
