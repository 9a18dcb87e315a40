import { type AdapterDefinition, commonSpec, commonTool, defineAdapter, ownString } from '@aepkit/emitter/hooks';

import { AGENT } from './agent.js';

const common = commonSpec(AGENT);

/** The calls of the plugin for Cline as Events. */
export const adapter: AdapterDefinition = defineAdapter({
  ...common,
  namedRuns: true,
  hooks: {
    ...common.hooks,
    Question: (call) => ({
      type: 'attention.requested',
      tool: commonTool(call),
      data: { kind: 'input', prompt: ownString(call.object('tool_input'), 'question') },
    }),
  },
});
