import type { PermissionSettings } from '@aepkit/adapter-kit';

import { inProject } from '../shared.js';

/** Programs that execute their arguments. */
const RUNNER =
  /^(?:(?:ba|da|z|k|fi|t?c)?sh|pwsh|powershell|cmd|env|sudo|doas|su|ssh|nice|nohup|time|timeout|watch|xargs|command|eval|exec|run|find|git|npm|npx|pnpm|yarn|uvx?|node|deno|bunx?|python|perl|ruby|php|lua|awk|osascript|docker)[\d.]*(?:\.exe)?$/i;

/**
 * Rules match by prefix, so a harmless `env` or `sh -c` would allow every command. This catches the
 * common cases, but the user still has to review the rule.
 */
function endsWithRunner(words: readonly string[]): boolean {
  // Flags, numbers and variables can come between a runner and its command.
  const last = words.findLast((word) => !/^[-\d]|=/.test(word)) ?? '';
  return RUNNER.test(last.slice(last.lastIndexOf('/') + 1));
}

/** Commands that match one of Codex's allow rules run outside the sandbox. */
export const permissions: PermissionSettings = {
  files: ({ folder, project }) => [
    `${folder}/rules/*.rules`,
    ...inProject(project, '.codex/rules/*.rules'),
  ],
  // The files are Starlark: `prefix_rule(pattern=["git", "status"], decision="allow")`.
  findAllowed(_settings, text) {
    const rules = text.replace(/^[ \t]*#.*$/gm, '').split('prefix_rule(');
    return rules.slice(1).flatMap((rule) => {
      // The decision defaults to "allow".
      if (/\bdecision\s*=\s*["'](?:prompt|forbidden)/.test(rule)) return [];
      // Parsing stops at a list of alternatives, so the result may be broader than the rule.
      const pattern = /\bpattern\s*=\s*\[([^[\]]*)/.exec(rule)?.[1] ?? '';
      return (pattern.match(/[^"',\s]+/g) ?? []).join(' ');
    });
  },
  allow: {
    tool: 'Bash',
    file: 'rules/default.rules',
    toRule: (words) =>
      endsWithRunner(words)
        ? undefined
        : `prefix_rule(pattern=${JSON.stringify(words)}, decision="allow")`,
    effect:
      'From its next start, Codex runs every command that starts with these words without asking, in all your projects, and outside of its sandbox.',
  },
};
