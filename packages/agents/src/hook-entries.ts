// Finds, adds and removes our hooks in settings of this form: { hooks: { EVENT: [{ matcher, hooks:
// [{ command, timeout }] }] } }. `group` is an index in the outer list, and `handler` in the inner
// one. Callers put the path of the file before each error message.
import type { HookSettings, InstalledHook } from '@aepkit/adapter-kit';
import { elementsOf, isObject } from '@aepkit/utils';
import { findNodeAtLocation, getNodeValue, type JSONPath, type Node } from 'jsonc-parser';

import { appendChild, parseJson, removeAt } from './edit-json.js';
import { HookError } from './errors.js';
import { parseHookCommand } from './hook-command.js';

/** A hook to install. */
export type WantedHook = Pick<InstalledHook, 'event' | 'command' | 'timeout'>;

/** Members of a JSON object. Empty for any other value. */
export function membersOf(value: unknown): Readonly<Record<string, unknown>> {
  return isObject(value) ? value : {};
}

/**
 * Parses a settings file. An empty one counts as an empty object. Throws {@link HookError}
 * `invalid-settings`.
 */
function parseSettings(text: string): Node {
  const root = parseJson(text.trim() === '' ? '{}' : text);
  const hooks = findNodeAtLocation(root, ['hooks']);
  for (const object of [root, ...(hooks === undefined ? [] : [hooks])]) {
    if (object.type !== 'object') {
      throw new HookError(
        'invalid-settings',
        object === root ? 'is not a JSON object' : 'has a member "hooks" that is not an object',
      );
    }
    const names = (object.children ?? []).map((member) => String(member.children?.[0]?.value));
    const twice = names.find((name, index) => names.indexOf(name) !== index);
    // Parsers differ in which one counts.
    if (twice !== undefined) {
      throw new HookError('invalid-settings', `has the member ${JSON.stringify(twice)} twice`);
    }
  }
  return root;
}

/** Returns the content of a settings file. Throws {@link HookError} `invalid-settings`. */
export function readSettingsText(text: string): Readonly<Record<string, unknown>> {
  return membersOf(getNodeValue(parseSettings(text)));
}

/** Returns the hooks of aepkit, in the order of the file. */
export function findHooks(text: string, agent: string): readonly InstalledHook[] {
  return Object.entries(membersOf(readSettingsText(text).hooks)).flatMap(([event, groups]) =>
    elementsOf(groups).flatMap((entry, group) => {
      const { hooks, matcher } = membersOf(entry);
      return elementsOf(hooks).flatMap((item, handler): InstalledHook[] => {
        const { command, timeout } = membersOf(item);
        if (typeof command !== 'string' || parseHookCommand(command, agent) === undefined) {
          return [];
        }
        const isLimited = typeof matcher === 'string' && matcher !== '' && matcher !== '*';
        return [
          {
            event,
            command,
            timeout: typeof timeout === 'number' ? timeout : undefined,
            matcher: isLimited ? matcher : undefined,
            group,
            handler,
          },
        ];
      });
    }),
  );
}

/**
 * Adds hooks after the existing ones, so that those keep their indexes. Codex remembers by index
 * which hooks it trusts.
 */
export function addHooks(
  text: string,
  wanted: readonly WantedHook[],
  { entry }: HookSettings,
): string {
  let edited = text.trim() === '' ? `{}${/\r?\n/.exec(text)?.[0] ?? '\n'}` : text;
  for (const { event, command, timeout } of wanted) {
    const group = { hooks: [{ ...entry, type: 'command', command, timeout }] };
    const root = parseSettings(edited);
    const hooks = findNodeAtLocation(root, ['hooks']);
    const groups = findNodeAtLocation(root, ['hooks', event]);
    if (hooks === undefined) edited = appendChild(edited, root, { [event]: [group] }, 'hooks');
    else if (groups === undefined) edited = appendChild(edited, hooks, [group], event);
    else if (groups.type === 'array') edited = appendChild(edited, groups, group);
    else {
      throw new HookError('invalid-settings', `has a member "hooks.${event}" that is not a list`);
    }
  }
  return edited;
}

/**
 * Removes the hooks of aepkit. It also removes lists and objects that become empty, unless
 * `original`, the file before the installation, had them.
 */
export function removeHooks(text: string, agent: string, original = ''): string {
  const before = parseSettings(original);
  // Start at the end, so that the indexes of the other hooks stay valid.
  return findHooks(text, agent).reduceRight((edited, hook) => {
    const root = parseSettings(edited);
    return removeAt(edited, root, removablePath(hook, root, before));
  }, text);
}

/**
 * Returns the path of the hook, or of the outermost list or object that contains nothing else and
 * is new.
 */
function removablePath(
  { event, group, handler }: InstalledHook,
  root: Node,
  before: Node,
): JSONPath {
  const isOnlyChild = (path: JSONPath): boolean =>
    findNodeAtLocation(root, path.slice(0, -1))?.children?.length === 1;
  const isNew = (path: JSONPath): boolean => findNodeAtLocation(before, path) === undefined;
  if (!isOnlyChild(['hooks', event, group, 'hooks', handler])) {
    return ['hooks', event, group, 'hooks', handler];
  }
  if (!isOnlyChild(['hooks', event, group]) || !isNew(['hooks', event])) {
    return ['hooks', event, group];
  }
  return isOnlyChild(['hooks', event]) && isNew(['hooks']) ? ['hooks'] : ['hooks', event];
}
