import type { PermissionSettings } from '../kit/index.js';
import { inProject } from '../shared.js';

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
};
