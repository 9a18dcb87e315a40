// Lines for people about several calls. They have only numbers and names of tools, so no content.
import { findToolAction, type Todo, type ToolAction } from '@aepkit/activity';
import { formatCount } from '@aepkit/utils';

import type { CallRow } from './session-rows.js';
import type { TodoLists } from './todo-lists.js';

/** With more other tools, a line counts them instead of naming them. */
const MAX_NAMED_TOOLS = 2;

const times = (count: number): string => (count === 1 ? 'once' : formatCount(count, 'time'));

const PHRASES: Readonly<Partial<Record<ToolAction, (count: number) => string>>> = {
  read: (count) => `read ${formatCount(count, 'file')}`,
  search: (count) => `searched ${times(count)}`,
  command: (count) => `ran ${formatCount(count, 'command')}`,
  web: (count) => `used the web ${times(count)}`,
  edit: (count) => `made ${formatCount(count, 'edit')}`,
};

/** Returns a line such as "Read 12 files, searched 3 times". */
export function summarizeCalls(calls: readonly CallRow[]): string {
  const counts = new Map<ToolAction, number>();
  const others: (readonly [tool: string, count: number])[] = [];
  for (const [tool, group] of Map.groupBy(calls, (call) => call.tool)) {
    const action = findToolAction(tool);
    // A file that is read twice is one file.
    const inputs = new Set(group.map(({ inputDigest, number }) => inputDigest ?? number));
    const count = action === 'read' ? inputs.size : group.length;
    if (PHRASES[action] === undefined) others.push([tool, count]);
    else counts.set(action, (counts.get(action) ?? 0) + count);
  }

  const phrases = Array.from(counts, ([action, count]) => PHRASES[action]?.(count));
  const line = [...phrases, ...describeOthers(others)].join(', ');
  return line.charAt(0).toUpperCase() + line.slice(1);
}

function describeOthers(others: readonly (readonly [tool: string, count: number])[]): string[] {
  if (others.length > MAX_NAMED_TOOLS) return [`used ${others.length} tools`];
  return others.map(([tool, count]) =>
    count === 1 ? `used ${tool}` : `used ${tool} ${times(count)}`,
  );
}

/** Returns a line such as "Made a to-do list of 5 steps". */
export function summarizeTodos({ before, after }: TodoLists): string {
  if (after.length === 0) return 'Changed the to-do list';
  const isKnown = (todo: Todo): boolean => before.some(({ text }) => text === todo.text);
  if (!after.some(isKnown)) return `Made a to-do list of ${formatCount(after.length, 'step')}`;

  const done = after.filter(({ status }) => status === 'completed').length;
  return `To-do list: ${done} of ${after.length} done`;
}
