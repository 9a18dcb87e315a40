/**
 * Extracts the commands from rules such as `Bash(git *)`, for use in
 * `PermissionSettings.findAllowed`. Skips malformed rules and those for other tools.
 *
 * @param tools the names of the agent's shell tools
 */
export function parseAllowRules(rules: unknown, ...tools: readonly string[]): string[] {
  if (!Array.isArray(rules)) return [];
  return rules.flatMap((rule) => {
    const [, tool = '', command = ''] = /^(\w+)\((.*)\)$/s.exec(String(rule)) ?? [];
    return tools.includes(tool) ? command : [];
  });
}
