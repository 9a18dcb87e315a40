import { join } from 'node:path';

import { writeJson } from '../files.mjs';

/** Qwen Code. */
export const qwen = {
  name: 'qwen',
  aepName: 'qwen-code',
  package: '@qwen-code/qwen-code',
  version: '0.35.1',
  hooksFile: '.qwen/settings.json',

  configure({ home, modelUrl }) {
    writeJson(join(home, qwen.hooksFile), {
      general: { enableAutoUpdate: false },
      // These make requests of their own after a turn.
      memory: { enableManagedAutoMemory: false, enableManagedAutoDream: false },
      privacy: { usageStatisticsEnabled: false },
      security: { auth: { selectedType: 'anthropic' } },
    });
    return {
      ANTHROPIC_API_KEY: 'test-key',
      ANTHROPIC_BASE_URL: modelUrl,
      ANTHROPIC_MODEL: 'claude-sonnet-4-5',
    };
  },

  command: () => ['qwen'],
  oneShot: ['qwen', '--yolo', '--prompt'],
  run: (command) => ({ name: 'run_shell_command', input: { command } }),
};
