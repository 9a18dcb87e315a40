// Entry `@aepkit/agents/example`: the agent that help texts use. No app names an agent itself.
// It loads no adapter, because every command imports it.

/** An agent for examples: its name in commands, and its name for people. */
export const EXAMPLE_AGENT = { name: 'claude-code', title: 'Claude Code' } as const;
