import { EXAMPLE_AGENT } from '@aepkit/agents/example';

/** The terms that `aep help` explains. */
export const WORDS: Readonly<Record<string, string>> = {
  agent: `A program that writes code with a model, such as ${EXAMPLE_AGENT.title}. To connect yours, run: aep setup`,
  session:
    'One conversation with an agent. Commands take its number, its id or the start of its UUID, or words from its title. To list sessions, run: aep sessions',
  turn: "One prompt and all the work that follows it. To see a session's turns, run: aep show SESSION",
  run: "The protocol's name for a turn: one prompt and all the work that follows it.",
  'tool-call': 'One use of a tool by an agent, such as a shell command or an edit.',
  subagent: "An agent started by another agent. Its tool calls belong to that agent's session.",
  request:
    "An agent's permission prompt, plan or question, or a guardrail's pause. To answer, run: aep inbox",
  guardrail:
    'A limit on repeated failures or spending. When an agent reaches it, aepkit pauses the agent until you choose Continue or Stop.',
  project: 'A Git repository with its worktrees and subfolders. Without Git, the folder.',
  'needs-you': 'The agent is waiting for you to answer a request. To answer, run: aep inbox',
  'your-turn': 'The agent has finished and is waiting for your next prompt.',
  working: 'The agent is in the middle of a turn.',
  failed: 'The agent reported an error that ended its turn. To see why, run: aep show SESSION',
  done: 'The turn finished normally.',
  stopped: 'You stopped the turn, or closed the agent while it was working.',
  crashed: "The agent's process disappeared in the middle of a turn.",
  'limit-reached':
    'The turn ended because the agent hit a usage limit. To see limits, run: aep usage',
  interrupted: 'The agent never reported the end of its turn.',
  ended: 'The session was closed. If you resume it in the agent, it continues here too.',
  'permission-prompt': "An agent's request for permission to use a tool. To answer, run: aep inbox",
  event:
    'One step of an agent, as a JSON object in the Agent Event Protocol. To watch Events live, run: aep tail --live',
  aep: 'The Agent Event Protocol, which programs use to report what agents do. This command is named after it.',
  hook: 'A command that an agent runs at each step. Hooks tell aepkit what the agent does. To check them, run: aep agents list',
  launcher:
    'The small script that hooks run. Its path stays the same when you upgrade or move aepkit.',
  collector: 'A server that stores Events in files or a database. It has no page.',
  monitor: 'A collector on one SQLite file, with a page. It also watches your coding agents.',
  relay: 'A server that forwards Events to more readers. It keeps them only in memory.',
  history:
    'All stored Events, in one SQLite file in your data folder. To back it up, run: aep history backup FILE',
  transcript:
    'The file where an agent saves a session. aepkit reads token counts and past sessions from it. To import those, run: aep history import --from all',
  spool:
    "The folder where hook calls are queued while the monitor isn't running. They're delivered later, in order.",
  'capture-level':
    'How much content aepkit stores: none, metadata, redacted or full. To choose, run: aep setup',
  none: 'The capture level that stores which steps happened and when, without any details.',
  metadata:
    'The capture level that stores names and numbers: which tool ran, how long, and whether it failed.',
  redacted:
    'The capture level that stores prompts, commands and output, with known secrets hidden.',
  full: 'The capture level that stores everything, including secrets.',
  token:
    'In costs, the unit that models measure text in (aep usage). In access control, the secret in AEP_TOKEN that lets a program use a collector.',
  key: 'The secret that lets one browser read conversations and answer agents. To pair a browser, run: aep access pair',
  scope:
    "A token's permission, such as emit (send Events), observe (read them) or control (answer agents).",
  position:
    "An Event's place in its session: epoch and seq. Readers use it to resume after a disconnect.",
  seq: "An Event's number within its session and epoch. A skipped number means a missing Event.",
  epoch: "A number that increases whenever a session's sender restarts its count of Events.",
  'gap-marker':
    'Tells a reader that some Events are no longer stored. Its name in the protocol is replay-exhausted.',
  'replay-exhausted': 'You asked for Events that are no longer stored. Later Events still arrive.',
  upstream: 'A collector or relay from which another one reads Events.',
};
