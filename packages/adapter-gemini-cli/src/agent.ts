import type { Coverage, HookSettings } from '@aepkit/emitter/hooks';

/** The agent's name on every Event, and the vendor token of its own types. */
export const AGENT = 'gemini-cli';

/** Limits of what aepkit sees of Gemini CLI. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '0.61.0',
  partly: {
    permissions: 'Gemini CLI does not report that you deny a call. The session asks you until its next prompt.',
  },
  missing: {
    answers: 'Answer permission prompts in the terminal. No hook of Gemini CLI can do that.',
    helpers: 'Calls of helpers are not marked as theirs. Their tokens count.',
  },
};

/** How Gemini CLI runs hooks. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'Gemini CLI',
  file: '.gemini/settings.json',
  timeoutUnitMs: 1,
  // Gemini CLI calls them around each request to the model and for each piece of an answer, with the whole conversation.
  optionalHooks: ['PreCompress', 'BeforeModel', 'BeforeToolSelection', 'AfterModel'],
  entry: { name: 'aepkit' },
  isLenient: true,
  switchFiles: ({ folder, project, platform, env }) => {
    const system = platform === 'darwin' ? '/Library/Application Support/GeminiCli' : platform === 'win32' ? 'C:/ProgramData/gemini-cli' : '/etc/gemini-cli';
    const own = project === undefined ? [] : [`${project}/.gemini/settings.json`];
    return [env.GEMINI_CLI_SYSTEM_DEFAULTS_PATH ?? `${system}/system-defaults.json`, `${folder}/settings.json`, ...own, env.GEMINI_CLI_SYSTEM_SETTINGS_PATH ?? `${system}/settings.json`];
  },
  // `tools` and `hooks` are where older versions look.
  offSwitches: { 'hooksConfig.enabled': false, 'tools.enableHooks': false },
  // `/hooks disable aepkit` turns off all our hooks, since they share the name. The lists of all files count.
  problems: ({ valuesOf }) =>
    ['hooksConfig.disabled', 'hooks.disabled'].flatMap((name) => {
      const lists = valuesOf(name).filter(({ value }) => Array.isArray(value) && value.includes('aepkit'));
      return lists.map(({ file }) => `hooks are turned off: "${name}" in ${file}`);
    }),
};
