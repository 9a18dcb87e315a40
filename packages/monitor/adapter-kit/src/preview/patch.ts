// Reads the patches that models of OpenAI write for the tool `apply_patch`.
import type { Block, BlockType } from '@aepkit/preview';

const FILE = /^\*\*\* (?<action>Add|Update|Delete) File: (?<path>.+)$/;
const MOVE = '*** Move to: ';
const END_OF_FILE = '*** End of File';

/** The type of block for each action, and the lines that may follow the action. */
const ACTIONS: Readonly<Record<string, { readonly type: BlockType; readonly line: RegExp }>> = {
  // An agent overwrites a file that exists.
  Add: { type: 'write', line: /^\+/ },
  Update: { type: 'patch', line: /^(?:[+\- ]|@@|$)/ },
  Delete: { type: 'delete', line: /(?!)/ },
};

/**
 * Returns a block for each file of a patch. Undefined if any line is irregular, because the agent
 * might read it in another way than we do.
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
  // Agents trim a line before they look for a heading in it.
  const isRegular = (line: string): boolean => pattern.test(line) && !/^\s*\*\*\* /.test(line);
  if (!lines.every(isRegular)) return undefined;

  const text = (type === 'write' ? lines.map((line) => line.slice(1)) : lines).join('\n');
  const file: Block = { type, name: path, text };
  if (move === undefined) return [file];
  return [file, { type: 'argument', name: 'move to', text: move.slice(MOVE.length) }];
}
