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
  questionFields,
  type Replies,
  retryEvent,
  taskEvent,
} from '@aepkit/adapter-kit';
import type { JsonObject } from '@aepkit/envelope';

import { permission } from './permission-request.js';
import { createPermissions } from './permissions.js';

/** Name of the agent on every Event, and in its own Event types: `x.opencode.…`. */
export const AGENT = 'opencode';

/** Limits of what aepkit sees of OpenCode. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '1.18.33 and 2.2.5',
  partly: {
    tokens:
      'The tokens for the title of a session are missing, and those of a request that you interrupt.',
    answers:
      'In OpenCode 2, you can answer permission prompts in aepkit, but questions only in the terminal.',
    turns:
      'OpenCode 2 works in a background service. If you close its terminal, the turn continues, and the session ends only with that service.',
  },
  missing: {},
};

/** How a reply reaches OpenCode. Read by the collector. */
export const replies: Replies = { plugin: true };

/** How OpenCode loads plugins. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  ...createHookSettings('OpenCode', 'opencode'),
  // Earlier versions take only a function as a plugin, which version 2 rejects.
  versions: { program: 'opencode', oldest: '1.3.4' },
};

/** The calls of the plugin for OpenCode as Events. */
export const adapter: AdapterDefinition = createAdapter(AGENT);

/**
 * Returns how OpenCode or a fork of it loads plugins.
 *
 * @param title name for people
 * @param program name of its command, after which its folders and files are named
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
    // JavaScript for a plugin that does nothing. If aepkit was removed but the plugin file remains,
    // that file exports this plugin instead.
    emptyPlugin: "{ id: 'aepkit', server: async () => ({}), setup() {} }",
  };
}

/** Creates the adapter of OpenCode or a fork of it. `agent` is the name on its Events. */
export function createAdapter(agent: string): AdapterDefinition {
  const common = commonSpec(agent);
  return defineAdapter({
    ...common,
    // Each hook call names its turn, so it is never assigned to another turn that is open.
    namedRuns: true,
    hooks: {
      ...common.hooks,
      Model: (call) => modelEvent(agent, call.required('model')),
      Retry: (call) => retryEvent(call.count('attempt'), call.text('message')),
      TaskPlanned: (call) => taskEvent('planned', call.token('task_id'), call.text('title')),
      TaskCompleted: (call) => taskEvent('completed', call.token('task_id'), call.text('title')),
      PermissionRequest: (call) => permission(call, { offersRules: agent === AGENT }),
      Question: (call) => ({
        type: 'attention.requested',
        tool: commonTool(call),
        prompt: `${agent} asks a question`,
        data: {
          kind: 'form',
          prompt: ownString(readQuestions(call)[0], 'question'),
          fields: questionFields({ questions: readQuestions(call) }),
        },
        proposal: describeQuestions({ questions: readQuestions(call) }),
      }),
    },
    // `meanwhile`: the terminal asks at the same time as aepkit, and the first answer counts.
    requestHooks: {
      PermissionRequest: {
        terminal: 'meanwhile',
        output: formatPermissionOutput,
      },
      Question: {
        terminal: 'meanwhile',
        // The plugin names a question only if it can pass an answer on.
        accepts: (call) => call.token('request_id') !== undefined,
        output: formatQuestionOutput,
      },
    },
  });
}

/**
 * Returns the questions for `questionFields`, which reads `multiSelect` where OpenCode writes
 * `multiple`.
 */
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
 * OpenCode takes a list of labels for each question. In `values`, the id of a question or a choice
 * is its position, counted from 1. An answer that is not the id of a choice is free text, and stays
 * as it is.
 */
function formatQuestionOutput(call: HookCall, { values }: Decision): string | undefined {
  if (values === undefined) return undefined;
  const answers = readQuestions(call).map(({ options }, index) => {
    const chosen = [own(values, String(index + 1)) ?? []].flat();
    return chosen.map((answer) => {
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
