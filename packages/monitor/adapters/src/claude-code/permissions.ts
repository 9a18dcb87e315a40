import type { JsonObject } from '@aepkit/envelope';

import {
  type HookCall,
  objects,
  ownString,
  parseAllowRules,
  type PermissionSettings,
} from '../kit/index.js';
import { inProject } from '../shared.js';

export const permissions: PermissionSettings = {
  files: ({ folder, project }) => [
    `${folder}/settings.json`,
    ...inProject(project, '.claude/settings*.json'),
  ],
  findAllowed(settings) {
    const { allow } = (settings.permissions ?? {}) as { allow?: unknown };
    return parseAllowRules(allow, 'Bash', 'PowerShell');
  },
  hide: (folder) => ({
    // For built-in tools. Absolute paths in rules start with two slashes, and C:\ becomes /c/.
    'permissions.deny': `Read(/${toPosix(folder)}/**)`,
    // For shell commands, if the sandbox is on.
    'sandbox.filesystem.denyRead': folder,
  }),
};

/** Where a rule applies, by its `destination`. */
const SCOPES = new Map<unknown, string>([
  ['session', 'until this session ends'],
  ['localSettings', 'in this project, from now on'],
  ['projectSettings', 'for everyone in this project, from now on'],
  ['userSettings', 'in all your projects, from now on'],
]);

/** A rule as shown to the user, and as sent in `updatedPermissions`. */
interface Suggestion {
  readonly rule: { readonly patterns: readonly string[]; readonly scope: string };
  readonly update: JsonObject;
}

/**
 * Returns the rule that a permission prompt suggests, ignoring suggestions to change the mode or
 * add a folder. `update` is rebuilt from only the parts that the user sees.
 */
export function findSuggestion(call: HookCall): Suggestion | undefined {
  const suggestion = objects(call.value('permission_suggestions')).find(
    ({ type, behavior }) => type === 'addRules' && behavior === 'allow',
  );
  const destination = ownString(suggestion, 'destination') ?? '';
  const scope = SCOPES.get(destination);
  if (scope === undefined) return undefined;

  const rules = objects(suggestion?.rules).flatMap((rule): JsonObject[] => {
    const { toolName, ruleContent } = rule;
    if (typeof toolName !== 'string') return [];
    if (ruleContent === undefined) return [{ toolName }];
    return typeof ruleContent === 'string' ? [{ toolName, ruleContent }] : [];
  });
  return {
    rule: { patterns: rules.map(formatRule), scope },
    update: { type: 'addRules', behavior: 'allow', destination, rules },
  };
}

/**
 * Hooks never see a dialog's warning, such as "Dangerous rm operation", or which rule or hook
 * triggered it. The tell is that Claude Code then suggests no way to stop asking. The exception is
 * a command that changes a sensitive file, usually a dotfile, which gets suggestions but no rule.
 */
export function mayHaveWarning(call: HookCall): boolean {
  if (objects(call.value('permission_suggestions')).length === 0) return true;
  const command = ownString(call.object('tool_input'), 'command') ?? '';
  return findSuggestion(call) === undefined && /[\s/'"=>]\.\w/.test(command);
}

function formatRule(rule: JsonObject): string {
  const tool = ownString(rule, 'toolName') ?? '';
  const content = ownString(rule, 'ruleContent');
  return content === undefined ? tool : `${tool}(${content})`;
}

function toPosix(path: string): string {
  const drive = /^([A-Za-z]):/.exec(path)?.[1];
  if (drive === undefined) return path;
  return `/${drive.toLowerCase()}${path.slice(2).replaceAll('\\', '/')}`;
}
