/** The agent's name on every Event, and the vendor token of its own types. */
export const AGENT = 'claude-code';

/** Limits of what aepkit sees of Claude Code. Read by `@aepkit/agents`. */
export const coverage = {
  recordedVersion: '2.1.332',
  partly: {
    turns: 'Claude Code does not report that you interrupt it. The turn ends when it next waits for a prompt or gets one.',
  },
  missing: {},
} as const;
