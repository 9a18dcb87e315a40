// Entry `@aepkit/agents/example`: the agent that help texts and the demo use. No app names an agent
// itself. It loads no adapter, because every command imports it.

/** An agent for examples: its name in commands, and its name for people. */
export const EXAMPLE_AGENT = { name: 'claude-code', title: 'Claude Code' } as const;

/** Returns the file with recorded hook calls of {@link EXAMPLE_AGENT}, one on each line. */
export function findExampleRecording(): URL {
  return new URL(import.meta.resolve('@aepkit/adapters/recordings/claude-code/sessions.jsonl'));
}
