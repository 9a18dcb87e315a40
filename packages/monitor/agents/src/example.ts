// Apps never hard-code an agent, so help text takes its example from here. Every command imports
// this entry point, so it must not load any adapter.

/** The command-line name and display name of the agent used in examples. */
export const EXAMPLE_AGENT = { name: 'claude-code', title: 'Claude Code' } as const;
