// Reads the items that Codex writes when a call ends. In code mode, they're the only record of a
// script's calls.
import type { JsonValue } from '@aepkit/envelope';
import { isObject } from '@aepkit/utils';

import { type FileDiff, own, ownString } from '../kit/index.js';
import { type FileChange, formatPatch, toDiffs } from './patches.js';
import { type ToolUse, unwrapCommand } from './transcript-line.js';

/** Returns whether Codex writes an item whenever this tool runs. */
export function hasItems(tool: string): boolean {
  return /^(?:Bash$|apply_patch$|view_image$|mcp__|(?:list|read)_mcp_resource)/.test(tool);
}

/** Returns an item's call and output, or undefined if it isn't a call. */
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

/** Returns the diffs of a successful patch item, and none for anything else. */
export function readDiffs(item: JsonValue | undefined): readonly FileDiff[] {
  const isApplied = own(item, 'type') === 'FileChange' && own(item, 'status') === 'completed';
  return isApplied ? toDiffs(readChanges(own(item, 'changes'))) : [];
}

/** Converts a `patch_apply_end` event to the item that newer versions write instead. */
export function toFileChange(event: JsonValue | undefined): JsonValue {
  const status = own(event, 'success') === true ? 'completed' : 'failed';
  const id = ownString(event, 'call_id') ?? null;
  return { status, ...(isObject(event) ? event : {}), id, type: 'FileChange' };
}

/** Prefixes a failed command's output with its exit code, as for a direct call. */
function readCommandOutput(item: JsonValue | undefined): string {
  const output = ownString(item, 'aggregated_output') ?? '';
  const code = own(item, 'exit_code');
  return typeof code === 'number' && code !== 0 ? `Exit code: ${code}\n${output}` : output;
}

/** The resource tools are built in, so hooks report them without a server prefix. */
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
