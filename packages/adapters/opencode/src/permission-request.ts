import {
  commonTool,
  type HookCall,
  type HookEvent,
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

/** Returns the request for a permission prompt. */
export function permission(call: HookCall): HookEvent {
  // OpenCode gives the name of the permission as the reason. `edit` says no more than the diff.
  const why = call.text('why') === 'edit' ? undefined : call.text('why');
  const views = findViews(call.object('tool_input') ?? {});
  return permissionRequest(commonTool(call), { what: call.text('what'), why, views });
}
