import { EXAMPLE_AGENT } from '@aepkit/agents/example';

/** Words that aepkit uses, for `aep help`. */
export const WORDS: Readonly<Record<string, string>> = {
  agent: `A program that writes code with a model, such as ${EXAMPLE_AGENT.title}. To connect yours, run: aep setup`,
  session:
    'One conversation with an agent. Most commands accept the first characters of its id. To list sessions, run: aep sessions',
  turn: 'One prompt, and all that the agent does until it stops. To see the turns of a session, run: aep show SESSION',
  run: 'The name that Events have for a turn: one prompt, and all that the agent does until it stops.',
  call: 'One use of a tool by an agent, such as a shell command or an edit.',
  subagent:
    'An agent that another agent has started. Its calls belong to the session of that agent.',
  'asks-you': 'State of a session whose agent needs your decision. To answer, run: aep inbox',
  'your-turn': 'State of a session whose agent has finished, and waits for your next prompt.',
  working: 'State of a session whose agent is in the middle of a turn.',
  failed:
    'State of a session whose last turn ended with an error. To see why, run: aep show SESSION',
  quiet:
    'State of a session that has reported nothing for 30 minutes or more. Its terminal may be closed.',
  ended:
    'State of a session that was closed. If you resume it in the agent, it continues here, too.',
  'permission-prompt': 'The question of an agent before it uses a tool. To answer, run: aep inbox',
  'pending-approval':
    'A permission prompt that you can answer in aepkit. To list them, run: aep inbox',
  event:
    'One step of an agent, as a JSON object of the Agent Event Protocol. To see Events as they happen, run: aep tail',
  aep: 'The Agent Event Protocol, in which programs report what agents do. This command has its name from it.',
  hook: 'A command that an agent runs at each step. Hooks tell aepkit what the agent does. To check them, run: aep agents list',
  launcher:
    'The small script that hooks run. Its path stays the same when you upgrade or move aepkit.',
  collector: 'The program that stores what your agents do, and serves the page.',
  relay: 'A program that passes Events on to more readers. It stores nothing on disk.',
  history:
    'All stored Events: one SQLite file in your data folder. To copy it, run: aep history backup FILE',
  transcript:
    'The file in which an agent keeps a session. aepkit reads tokens and past sessions from it: aep history import --from all',
  spool:
    'The folder in which hook calls wait while the collector does not run. They arrive later, in order.',
  'capture-level':
    'How much content aepkit stores: none, metadata, redacted or full. To choose, run: aep setup',
  none: 'The capture level that stores which steps happened and when, without any details.',
  metadata:
    'The capture level that stores names and numbers: which tool ran, how long, and whether it failed.',
  redacted:
    'The capture level that stores prompts, commands and output, without the secrets that aepkit recognizes.',
  full: 'The capture level that stores content as it is, including secrets.',
  token:
    'In costs: the unit in which models count text (aep usage). For access: the secret in AEP_TOKEN that lets a program use a collector.',
  key: 'The secret that lets one browser read text and answer agents. To let a browser in, run: aep access pair',
  scope:
    'A right of a token, such as emit (send Events), observe (read them) or control (answer agents).',
  position:
    'The place of an Event in its session: epoch and seq. Readers use it to continue after a break.',
  seq: 'The number of an Event in its session and epoch. A missing number means a missing Event.',
  epoch: 'A number that rises when the sender of a session starts to count its Events anew.',
  'gap-marker':
    'Tells a reader that some Events are no longer stored. Its name in the protocol is replay-exhausted.',
  'replay-exhausted': 'You asked for Events that are no longer stored. Later Events still arrive.',
  upstream: 'A collector or relay from which another one reads Events.',
};
