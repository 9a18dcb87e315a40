import type { Startup } from '../kit/index.js';
import { input } from './replies.js';

export const startup: Startup = {
  program: 'claude',
  resumeArgs: (session) => ['--resume', session],
  // Otherwise it uses only 256 colors in tmux.
  env: { CLAUDE_CODE_TMUX_TRUECOLOR: '1' },
  input,
};
