/** Names that tools have in hooks, by their names in transcripts. */
const HOOK_NAMES = new Map(Object.entries({
  bash: 'Bash',
  powershell: 'Bash',
  view: 'Read',
  create: 'Write',
  edit: 'Edit',
  apply_patch: 'Edit',
  grep: 'Grep',
  rg: 'Grep',
  glob: 'Glob',
  web_fetch: 'WebFetch',
  web_search: 'WebSearch',
  ask_user: 'AskUserQuestion',
  task: 'Agent',
}));

const EXIT_CODE = /\n?<(?:shellId: \S{1,100} completed|exited) with exit code ([1-9]\d*)>$/;

/** Returns the name that hooks give to a tool of a transcript. */
export function toolNameInHooks(tool: string | undefined): string | undefined {
  return HOOK_NAMES.get(tool ?? '') ?? tool;
}

/** Returns the error of a command that has failed. The agent calls that a success, and puts the exit code after the output. */
export function commandError(result = ''): string | undefined {
  const exit = EXIT_CODE.exec(result);
  return exit === null ? undefined : `Exit code ${exit[1]}\n${result.slice(0, exit.index)}`;
}
