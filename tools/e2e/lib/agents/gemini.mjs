import { join } from 'node:path';

import { writeJson } from '../files.mjs';

/** Gemini CLI. */
export const gemini = {
  name: 'gemini',
  aepName: 'gemini-cli',
  package: '@google/gemini-cli',
  version: '0.72.0',
  hooksFile: '.gemini/settings.json',

  configure({ home, modelUrl }) {
    writeJson(join(home, gemini.hooksFile), {
      general: { enableAutoUpdate: false },
      model: { name: 'gemini-2.5-pro' },
      privacy: { usageStatisticsEnabled: false },
      security: { auth: { selectedType: 'gemini-api-key' }, folderTrust: { enabled: false } },
    });
    return { GEMINI_API_KEY: 'test-key', GOOGLE_GEMINI_BASE_URL: modelUrl };
  },

  command: () => ['gemini'],
  oneShot: ['gemini', '--yolo', '--prompt'],
  run: (command) => ({ name: 'run_shell_command', input: { command } }),
};
