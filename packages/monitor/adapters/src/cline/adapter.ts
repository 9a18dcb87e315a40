import {
  type AdapterDefinition,
  commonSpec,
  commonTool,
  type Coverage,
  defineAdapter,
  type HookSettings,
  ownString,
} from '../kit/index.js';

export const AGENT = 'cline';

export const coverage: Coverage = {
  recordedVersion: '3.0.76',
  partly: {
    turns: 'Cline does not report the end of a session.',
    outcomes: 'Tool results appear with the next model response.',
    past: 'Imported turns do not include reasoning tokens.',
  },
  missing: {
    permissions:
      'Cline does not report its permission prompts. While it waits for your approval, the session shows as working.',
    answers: 'Answer its prompts and questions in the terminal.',
  },
};

export const hookSettings: HookSettings = {
  title: 'Cline',
  resumeCommand: 'cline --id',
  folder: '.cline',
  folderVariable: 'CLINE_DIR',
  file: '.cline/plugins/aepkit.js',
  emptyPlugin: "{ name: 'aepkit', manifest: { capabilities: ['hooks'] }, hooks: {} }",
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

/** Maps calls from our Cline plugin to Events. */
export const adapter: AdapterDefinition = defineAdapter({
  ...common,
  namedRuns: true,
  hooks: {
    ...common.hooks,
    // Our plugin reports this when the `ask_question` tool is called.
    Question: (call) => ({
      type: 'attention.requested',
      tool: commonTool(call),
      data: { kind: 'input', prompt: ownString(call.object('tool_input'), 'question') },
    }),
  },
});
