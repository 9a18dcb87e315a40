import { join } from 'node:path';

import { writeJson } from '../files.mjs';
import { NUMBERED_KEYS } from './keys.mjs';

/** Claude Code. */
export const claude = {
  name: 'claude',
  aepName: 'claude-code',
  package: '@anthropic-ai/claude-code',
  version: '2.1.358',
  hooksFile: '.claude/settings.json',
  flagsForAnswers: [],
  program: /claude$/,

  configure({ home, project, modelUrl, isTrusted, hasSubscription }) {
    const permissions = { allow: ['Bash(sh build.sh)', 'Bash(echo *)'] };
    if (isTrusted) permissions.allow.push('Bash', 'Edit', 'Write');
    writeJson(join(home, '.claude/settings.json'), { permissions });
    writeJson(join(home, '.claude.json'), {
      hasCompletedOnboarding: true,
      theme: 'dark',
      customApiKeyResponses: { approved: ['test-key'], rejected: [] },
      projects: { [project]: { hasTrustDialogAccepted: true } },
    });
    return {
      // Claude Code reads the headers with the limits only with the token of a subscription.
      [hasSubscription ? 'CLAUDE_CODE_OAUTH_TOKEN' : 'ANTHROPIC_API_KEY']: 'test-key',
      ANTHROPIC_BASE_URL: modelUrl,
      CLAUDE_CODE_TMPDIR: join(home, 'tmp'),
      CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC: '1',
      CLAUDE_CODE_DISABLE_OFFICIAL_MARKETPLACE_AUTOINSTALL: '1',
      DISABLE_AUTOUPDATER: '1',
      DISABLE_ERROR_REPORTING: '1',
      DISABLE_TELEMETRY: '1',
    };
  },

  // Auto mode, the default, has its calls checked by a server that the scripted model can't play.
  command: ({ resume, mode = 'default' }) => [
    'claude',
    '--permission-mode',
    mode,
    ...(resume ? ['--resume', resume] : []),
  ],

  oneShot: ['claude', '-p'],

  run: (command) => ({ name: 'Bash', input: { command, description: 'Run a step' } }),
  // The settings decide which commands need permission, not the call.
  runAsking: (command) => claude.run(command),

  screen: {
    ready: /for shortcuts|shift\+tab to cycle|mode on/,
    busy: /esc to interrupt/i,
    asks: /Do you want to /,
    waits: /Do you want to /,
    interrupted: /Interrupted/,
    queued: /queued|submitted after|send now/i,
    compacted: /Compacted/,
    renamed: /renamed to/i,
  },
  keys: NUMBERED_KEYS,
  quit: '/exit',
};
