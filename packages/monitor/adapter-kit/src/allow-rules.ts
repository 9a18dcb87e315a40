/**
 * Returns the commands in a list of rules such as `Bash(git *)`, for `findAllowed` of
 * `PermissionSettings`. It skips the rules of other tools, and anything that is not a rule.
 *
 * @param tools names of the tool that runs shell commands
 */
export function parseAllowRules(rules: unknown, ...tools: readonly string[]): string[] {
  if (!Array.isArray(rules)) return [];
  return rules.flatMap((rule) => {
    const [, tool = '', command = ''] = /^(\w+)\((.*)\)$/s.exec(String(rule)) ?? [];
    return tools.includes(tool) ? command : [];
  });
}
