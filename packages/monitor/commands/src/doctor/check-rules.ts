import { AGENTS, loadAgent } from '@aepkit/agents';
import { findAllowRules } from '@aepkit/agents/hooks';
import { type Finding, ok, warning } from '@aepkit/plugin/doctor';

import type { MonitorContext } from '../context.js';

/** Matches `aep` or its package, even with a path or after `npx`, and captures the rest. */
const AEP_RULE =
  /^(?:(?:npx|pnpm|bunx)(?: \S+)*? )?(?:(?:\S*\/)?aep(?:\.m?js)?|@aepkit\/cli(?:@[^\s:*]+)?)(?=$|[ :*])(.*)$/s;

/** Finds user and project rules that let an agent run more of `aep` than it needs. */
export async function* checkRules(context: MonitorContext): AsyncGenerator<Finding> {
  let isSafe = true;
  for (const agent of AGENTS.keys()) {
    const { title } = (await loadAgent(agent)).hookSettings;
    for (const { file, command } of await findAllowRules(agent, context.findCwd())) {
      const words = AEP_RULE.exec(command)?.[1]?.replace(/:\*$/, '').trim();
      if (words === undefined) continue;
      if (context.app.isOpenCommand(words) || /^--(?:help|version)$/.test(words)) continue;
      isSafe = false;
      yield warning(
        `${title} can run "${command}" without asking. Only aep's own check then stops it from answering its own requests`,
        `In ${file}, allow individual commands instead, such as: aep status`,
      );
    }
  }
  if (isSafe) yield ok('none of them lets an agent answer requests or change things with aep');
}
