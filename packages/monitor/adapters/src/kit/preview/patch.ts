// Parses the `apply_patch` format used by OpenAI's models.
import type { Block, BlockType } from '@aepkit/model/preview';

const FILE = /^\*\*\* (?<action>Add|Update|Delete) File: (?<path>.+)$/;
const MOVE = '*** Move to: ';
const END_OF_FILE = '*** End of File';

/** Each action's block type, and the lines that may follow it. */
const ACTIONS: Readonly<Record<string, { readonly type: BlockType; readonly line: RegExp }>> = {
  // Adding overwrites any existing file.
  Add: { type: 'write', line: /^\+/ },
  Update: { type: 'patch', line: /^(?:[+\- ]|@@|$)/ },
  Delete: { type: 'delete', line: /(?!)/ },
};

/**
 * Returns a block for each file in a patch. Returns undefined if any line is irregular, because the
 * agent might interpret it differently.
 */
export function parsePatch(patch: string): Block[] | undefined {
  const body = /^\*\*\* Begin Patch\n([^]*)\n\*\*\* End Patch\n?$/.exec(patch)?.[1];
  const files = body?.split(/\n(?=\*\*\* \w+ File: )/).map(parseFile);
  return files?.every((blocks) => blocks !== undefined) === true ? files.flat() : undefined;
}

function parseFile(section: string): Block[] | undefined {
  const [heading = '', ...rest] = section.split('\n');
  const { action = '', path = '' } = FILE.exec(heading)?.groups ?? {};
  const { type, line: pattern } = ACTIONS[action] ?? {};
  if (type === undefined || pattern === undefined) return undefined;

  const move = rest[0]?.startsWith(MOVE) === true ? rest.shift() : undefined;
  const lines = rest.map((line) => (line === END_OF_FILE ? '@@ end of file' : line));
  // Agents trim each line before checking for a header.
  const isRegular = (line: string): boolean => pattern.test(line) && !/^\s*\*\*\* /.test(line);
  if (!lines.every(isRegular)) return undefined;

  const text = (type === 'write' ? lines.map((line) => line.slice(1)) : lines).join('\n');
  const file: Block = { type, name: path, text };
  if (move === undefined) return [file];
  return [file, { type: 'argument', name: 'move to', text: move.slice(MOVE.length) }];
}
