import {
  commonTool,
  type HookCall,
  type HookEvent,
  own,
  ownString,
  permissionRequest,
  type ToolView,
} from '../kit/index.js';

type Views = Readonly<Record<string, ToolView>>;

/** Tools that take a path are added by `buildViews`. */
const VIEWS: Views = {
  bash: { type: 'command', text: 'command', reason: 'description', minor: ['timeout'] },
  shell: { type: 'command', text: 'command', minor: ['timeout', 'background'] },
  apply_patch: { type: 'patch', text: 'patchText' },
};

/**
 * Version 1 uses `filePath` and version 2 uses `path`. If an input has both, we can't tell which
 * applies, so it's shown as plain arguments.
 */
function buildViews(input: object): Views {
  const [path, secondPath] = ['filePath', 'path'].filter((name) => Object.hasOwn(input, name));
  if (path === undefined || secondPath !== undefined) return VIEWS;
  return {
    ...VIEWS,
    edit: { type: 'edit', path, before: 'oldString', text: 'newString' },
    write: { type: 'write', path, text: 'content' },
  };
}

/** Only set `offersRules` if we know how long the agent keeps a rule, since forks may differ. */
export function mapPermissionRequest(
  call: HookCall,
  { offersRules }: { offersRules: boolean },
): HookEvent {
  // The reason is the permission's name, and `edit` adds nothing to the diff.
  const why = call.text('why') === 'edit' ? undefined : call.text('why');
  const views = buildViews(call.object('tool_input') ?? {});
  const rule = offersRules ? readRule(call.object('rule')) : undefined;
  return permissionRequest(commonTool(call), { what: call.text('what'), why, views, rule });
}

/** The plugin reports the patterns that OpenCode would save on `always`. */
function readRule(rule: unknown) {
  const name = ownString(rule, 'permission');
  const patterns = own(rule, 'patterns');
  const scope = ownString(rule, 'scope');
  if (name === undefined || scope === undefined || !Array.isArray(patterns)) return undefined;
  if (!patterns.every((pattern) => typeof pattern === 'string')) return undefined;
  return { patterns: patterns.map((pattern) => `${name}: ${pattern}`), scope };
}
