// Classifies tools by name, which is all that every capture level keeps.

/** What a tool does. `delegate` starts a subagent, and `todo` changes the to-do list. */
export type ToolAction =
  | 'read'
  | 'search'
  | 'command'
  | 'web'
  | 'edit'
  | 'todo'
  | 'plan'
  | 'question'
  | 'delegate'
  | 'other';

/** Every agent's tool names, in lowercase and without underscores. */
const NAMES: Readonly<Record<Exclude<ToolAction, 'other'>, string>> = {
  read: 'read readfile readfiles readmanyfiles readmediafile view viewimage notebookread',
  search:
    'grep glob ls find list listdirectory grepsearch searchfilecontent searchcodebase listdir filesearch',
  command: 'bash shell powershell runshellcommand runcommands execcommand',
  web: 'webfetch websearch googlewebsearch fetchwebcontent fetchurl',
  edit: 'edit multiedit notebookedit editor write writefile replace applypatch patch strreplace createfile delete',
  todo: 'todowrite todolist writetodos updatetodo updateplan taskcreate taskupdate',
  plan: 'exitplanmode',
  question: 'askuserquestion askuser askquestion question requestuserinput',
  delegate: 'agent task subagent spawnagent invokeagent',
};

const ACTIONS = new Map(
  Object.entries(NAMES).flatMap(([action, names]) =>
    names.split(' ').map((name) => [name, action as ToolAction]),
  ),
);

let latest: { readonly tool: string; readonly action: ToolAction } = { tool: '', action: 'other' };

/** Returns what a tool does. MCP tools and unknown ones are `other`. */
export function findToolAction(tool: string): ToolAction {
  // Each call asks for its tool's action a dozen times in a row.
  if (tool !== latest.tool) {
    latest = { tool, action: ACTIONS.get(tool.toLowerCase().replaceAll('_', '')) ?? 'other' };
  }
  return latest.action;
}
