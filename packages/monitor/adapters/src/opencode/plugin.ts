import type { PluginHost } from '../kit/index.js';
import { type PluginHooks, type PluginInput, startV1 } from './v1/plugin.js';
import { type PluginContext, startV2 } from './v2/plugin.js';

/** One plugin for both major versions of OpenCode. Each calls its entry point once per folder. */
export interface Plugin {
  readonly id: string;
  /** For OpenCode 1. */
  readonly server: (input: PluginInput) => Promise<PluginHooks>;
  /** For OpenCode 2. Returns a cleanup function. */
  readonly setup: (context: PluginContext) => (() => Promise<void>) | undefined;
}

export function createPlugin(host: PluginHost): Plugin {
  return {
    id: 'aepkit',
    server: (input) => Promise.resolve(startV1(host, input)),
    setup: (context) => startV2(host, context),
  };
}
