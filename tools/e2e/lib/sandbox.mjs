import { spawnSync } from 'node:child_process';

import { readJson, writeJson } from './files.mjs';
import { SkippedScenario } from './wait.mjs';

const CLAUDE_SETTINGS = '../.claude/settings.json';

export function changeClaudeSettings(t, change) {
  const settings = readJson(t.path(CLAUDE_SETTINGS));
  change(settings);
  writeJson(t.path(CLAUDE_SETTINGS), settings);
}

/** Skips the case unless the sandbox of Claude Code can run here. */
export function needsBubblewrap() {
  const works = (program, ...words) => spawnSync(program, words).status === 0;
  if (!works('bwrap', '--ro-bind', '/', '/', '--unshare-all', 'true') || !works('socat', '-V')) {
    throw new SkippedScenario('it needs bubblewrap and socat');
  }
}
