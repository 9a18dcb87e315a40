import type { JsonObject } from '@aepkit/envelope';

import {
  type AdapterDefinition,
  commonSpec,
  commonTool,
  type Coverage,
  type Decision,
  defineAdapter,
  describeQuestions,
  type HookCall,
  type HookSettings,
  modelEvent,
  objects,
  own,
  ownString,
  questionRequest,
  type Replies,
  retryEvent,
  taskEvent,
} from '../kit/index.js';
import { mapPermissionRequest } from './permission-request.js';
import { createPermissions } from './permissions.js';

export const AGENT = 'opencode';

export const coverage: Coverage = {
  recordedVersion: '1.18.33 and 2.2.5',
  partly: {
    tokens: 'Tokens for session titles and interrupted requests are missing.',
    answers:
      'In OpenCode 2, you can answer permission prompts in aepkit, but questions only in the terminal.',
    turns:
      'OpenCode 2 works in a background service. If you close its terminal, the turn continues, and the session ends only with that service.',
  },
  missing: {},
};

export const replies: Replies = { plugin: true };

export const hookSettings: HookSettings = {
  ...createHookSettings('OpenCode', 'opencode'),
  // Earlier versions require a plugin to be a function, which version 2 rejects.
  versions: { program: 'opencode', oldest: '1.3.4' },
};

/** Maps calls from our OpenCode plugin to Events. */
export const adapter: AdapterDefinition = createAdapter(AGENT);

/**
 * Describes how OpenCode, or a fork of it, loads plugins.
 *
 * @param title the display name
 * @param program the executable's name, which is also used for folders and files
 */
export function createHookSettings(title: string, program: string): HookSettings {
  return {
    title,
    permissions: createPermissions(program),
    // `@aepkit/agents` replaces `.config` with `XDG_CONFIG_HOME`, if that is set.
    folder: `.config/${program}`,
    file: `.config/${program}/plugin/aepkit.js`,
    projectFile: `.${program}/plugin/aepkit.js`,
    resumeCommand: `${program} --session`,
    mcp: {
      file: ({ folder }) => `${folder}/${program}.json`,
      member: 'mcp',
      entry: (command, args, environment) => ({
        type: 'local',
        command: [command, ...args],
        environment,
      }),
    },
    emptyPlugin: "{ id: 'aepkit', server: async () => ({}), setup() {} }",
  };
}

/** Creates an adapter for OpenCode or a fork of it. `agent` is the name on its Events. */
export function createAdapter(agent: string): AdapterDefinition {
  const common = commonSpec(agent);
  return defineAdapter({
    ...common,
    namedRuns: true,
    hooks: {
      ...common.hooks,
      Model: (call) => modelEvent(agent, call.required('model')),
      Retry: (call) => retryEvent(call.count('attempt'), call.text('message')),
      TaskPlanned: (call) => taskEvent('planned', call.token('task_id'), call.text('title')),
      TaskCompleted: (call) => taskEvent('completed', call.token('task_id'), call.text('title')),
      PermissionRequest: (call) => mapPermissionRequest(call, { offersRules: agent === AGENT }),
      Question(call) {
        const input = { questions: readQuestions(call) };
        const proposal = describeQuestions(input);
        return { ...questionRequest(agent, commonTool(call), input), proposal };
      },
    },
    // The terminal prompts at the same time as aepkit, and the first answer wins.
    requestHooks: {
      PermissionRequest: {
        terminal: 'meanwhile',
        output: formatPermissionOutput,
      },
      Question: {
        terminal: 'meanwhile',
        // The plugin only includes a request id if it can deliver the answer.
        accepts: (call) => call.token('request_id') !== undefined,
        output: formatQuestionOutput,
      },
    },
  });
}

/** `questionFields` expects `multiSelect` where OpenCode has `multiple`. */
function readQuestions(call: HookCall): readonly JsonObject[] {
  return objects(call.value('questions')).map((question) => ({
    ...question,
    multiSelect: question.multiple === true,
  }));
}

function formatPermissionOutput(
  call: HookCall,
  { behavior, message, keepsRule }: Decision,
): string {
  if (behavior === 'deny') return formatOutput(call, { reply: 'reject', message });
  return formatOutput(call, { reply: keepsRule === true ? 'always' : 'once' });
}

/**
 * OpenCode expects a list of labels per question, while `values` identifies questions and choices
 * by 1-based position. Any other answer is free text, and passes through.
 */
function formatQuestionOutput(call: HookCall, { values }: Decision): string | undefined {
  if (values === undefined) return undefined;
  const answers = readQuestions(call).map(({ options }, index) => {
    const selections = [own(values, String(index + 1)) ?? []].flat();
    return selections.map((answer) => {
      const option = objects(options).find((_, position) => String(position + 1) === answer);
      return ownString(option, 'label') ?? answer;
    });
  });
  return formatOutput(call, { answers });
}

/** The plugin posts the body to OpenCode. */
function formatOutput(call: HookCall, body: object): string {
  return JSON.stringify({ request: call.required('request_id'), body });
}
