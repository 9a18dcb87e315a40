import { type AdapterDefinition, commonSpec, defineAdapter } from '@aepkit/emitter/hooks';

import { AGENT } from './agent.js';

/** The calls of the extension for pi as Events. */
export const adapter: AdapterDefinition = defineAdapter({ ...commonSpec(AGENT), namedRuns: true });
