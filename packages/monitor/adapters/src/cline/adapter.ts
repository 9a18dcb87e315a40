import {
  type AdapterDefinition,
  commonSpec,
  commonTool,
  type Coverage,
  defineAdapter,
  type HookSettings,
  ownString,
} from '@aepkit/adapter-kit';

/** Name of the agent on every Event, and in its own Event types: `x.cline.…`. */
export const AGENT = 'cline';

/** Limits of what aepkit sees of Cline. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '3.0.76',
  partly: {
    turns: 'Cline does not report the end of a session.',
    outcomes: 'The result of a call appears with the next answer of the model.',
    past: 'Imported turns lack the tokens of reasoning.',
  },
  missing: {
    permissions:
      'Cline does not report its permission prompts. While it waits for your approval, the session shows as working.',
    answers: 'Answer its prompts and questions in the terminal.',
  },
};

/** How Cline loads plugins. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'Cline',
  resumeCommand: 'cline --id',
  folder: '.cline',
  folderVariable: 'CLINE_DIR',
  file: '.cline/plugins/aepkit.js',
  // JavaScript for a plugin that does nothing. The installed file exports it if aepkit was removed.
  emptyPlugin: "{ name: 'aepkit', manifest: { capabilities: ['hooks'] }, hooks: {} }",
  // Files that can turn the plugin off. `problems` checks their values.
  switchFiles: ({ folder }) => [`${folder}/data/settings/global-settings.json`],
  problems: ({ findValues, files }) =>
    findValues('disabledPlugins')
      .filter(({ value }) => Array.isArray(value) && files.some((file) => value.includes(file)))
      .map(({ file }) => ({
        code: 'turned-off',
        message: `the plugin is turned off: "disabledPlugins" in ${file}`,
      })),
};

const common = commonSpec(AGENT);

/** Turns the hook calls of our Cline plugin into Events. */
export const adapter: AdapterDefinition = defineAdapter({
  ...common,
  // Each hook call names its turn, so it is never assigned to another turn that is open.
  namedRuns: true,
  hooks: {
    ...common.hooks,
    // Our plugin reports this for a call of the tool `ask_question`.
    Question: (call) => ({
      type: 'attention.requested',
      tool: commonTool(call),
      data: { kind: 'input', prompt: ownString(call.object('tool_input'), 'question') },
    }),
  },
});
