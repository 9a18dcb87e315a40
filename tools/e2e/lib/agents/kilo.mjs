import { describeProgram, opencode } from './opencode.mjs';

const fork = describeProgram('kilo');

/** Kilo, a fork of OpenCode 1. */
export const kilo = {
  ...opencode,
  ...fork,
  name: 'kilo',
  aepName: 'kilocode',
  // `@kilocode/cli` installs several builds for this system, and starts one of them.
  package: `@kilocode/cli-linux-${process.arch}`,
  version: '7.7.9',
  programFolder: 'bin',
  program: /kilo$/,

  configure: (options) => ({
    ...fork.configure(options),
    KILO_DISABLE_CODEBASE_INDEXING: '1',
    KILO_DISABLE_PRESENCE: '1',
    KILO_DISABLE_SESSION_INGEST: '1',
    KILO_TELEMETRY_LEVEL: 'off',
    // As a proxy, the model refuses all that Kilo fetches from its maker.
    HTTPS_PROXY: options.modelUrl,
  }),

  oneShot: ['kilo', 'run'],

  screen: { ...opencode.screen, interrupted: /interrupted|▣ +Code/ },
  keys: {
    ...opencode.keys,
    async confirmNo(terminal) {
      const reason = /Tell Kilo what to do differently/;
      await terminal.waitFor(reason);
      await terminal.pressUntil('Enter', async () => !(await terminal.has(reason)));
    },
  },
};
