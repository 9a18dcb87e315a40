import { join } from 'node:path';

import { writeJson } from '../files.mjs';

export const pi = {
  name: 'pi',
  aepName: 'pi',
  package: '@earendil-works/pi-coding-agent',
  version: '1.12.0',
  loadsPlugin: true,

  configure({ home, modelUrl }) {
    const mock = {
      api: 'anthropic-messages',
      baseUrl: modelUrl,
      apiKey: 'test-key',
      models: [{ id: 'mock-model' }],
    };
    writeJson(join(home, '.pi/agent/models.json'), { providers: { mock } });
    return { PI_OFFLINE: '1' };
  },

  command: () => ['pi'],
  oneShot: ['pi', '--model', 'mock/mock-model', '--print'],
  run: (command) => ({ name: 'bash', input: { command } }),
};
