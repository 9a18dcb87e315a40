import {
  commonTool,
  type HookCall,
  type HookEvent,
  own,
  ownString,
  permissionRequest,
  type ToolView,
} from '@aepkit/adapter-kit';

type Views = Readonly<Record<string, ToolView>>;

/** How to show the inputs of the agent's tools, except those with a path. */
const VIEWS: Views = {
  bash: { type: 'command', text: 'command', reason: 'description', minor: ['timeout'] },
  shell: { type: 'command', text: 'command', minor: ['timeout', 'background'] },
  apply_patch: { type: 'patch', text: 'patchText' },
};

/**
 * Version 1 calls the path `filePath`, and version 2 `path`. If an input has both, we do not know
 * which counts, so it is shown as arguments.
 */
function findViews(input: object): Views {
  const [path, other] = ['filePath', 'path'].filter((name) => Object.hasOwn(input, name));
  if (path === undefined || other !== undefined) return VIEWS;
  return {
    ...VIEWS,
    edit: { type: 'edit', path, before: 'oldString', text: 'newString' },
    write: { type: 'write', path, text: 'content' },
  };
}

/**
 * Returns the request for a permission prompt.
 *
 * @param knowsRules whether we know how long this program keeps a rule. A fork may differ
 */
export function permission(call: HookCall, { offersRules }: { offersRules: boolean }): HookEvent {
  // OpenCode gives the name of the permission as the reason. `edit` says no more than the diff.
  const why = call.text('why') === 'edit' ? undefined : call.text('why');
  const views = findViews(call.object('tool_input') ?? {});
  const rule = offersRules ? readRule(call.object('rule')) : undefined;
  return permissionRequest(commonTool(call), { what: call.text('what'), why, views, rule });
}

/** The plugin reports the patterns that OpenCode keeps after the answer `always`. */
function readRule(rule: unknown) {
  const name = ownString(rule, 'permission');
  const patterns = own(rule, 'patterns');
  const scope = ownString(rule, 'scope');
  if (name === undefined || scope === undefined || !Array.isArray(patterns)) return undefined;
  if (!patterns.every((pattern) => typeof pattern === 'string')) return undefined;
  return { patterns: patterns.map((pattern) => `${name}: ${pattern}`), scope };
}
