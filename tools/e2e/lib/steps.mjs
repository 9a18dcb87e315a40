// Beginnings and expectations that several scenarios share.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { latch } from './model.mjs';
import { endProcesses } from './processes.mjs';
import { until } from './wait.mjs';

// Facts that `t.agree` can demand.
export const WORKING = { state: 'working', openRequests: 0 };
export const ASKING = { state: 'asks-you', openRequests: 1 };
export const IDLE = { state: 'your-turn', openRequests: 0, doing: null, running: 0 };
export const FINISHED = { ...IDLE, turns: ['finished'] };
export const CANCELLED = { ...IDLE, turns: ['cancelled'] };
/** The agent's process is gone in the middle of a turn. */
export const DEAD = { ...IDLE, state: 'ended', turns: ['crashed'] };

/** A state that does not call for the person. It may be a new one, such as "background". */
export const NOT_FOR_THE_PERSON = /^(?!your-turn|asks-you|failed|ended|quiet|no)/;
/** The title of a session, without the markup that the agent writes to itself. */
export const NO_TAG = /^[^<]+$/;

/** Turns on the task list of Claude Code. Call it in `prepare`. */
export const enableTasks = (t) => t.setVariable('CLAUDE_CODE_ENABLE_TODO_TOOLS', '1');

/** One whole turn without calls. */
export async function firstTurn(t) {
  await t.say('Count the orders', [{ text: 'There are twelve.' }]);
  await t.idle('There are twelve.');
  await t.agree('after the first turn', FINISHED);
}

/** One turn that an error of the API ends. */
export async function failTurn(t) {
  const error = { status: 400, type: 'invalid_request_error', message: 'The model is tired.' };
  await t.say('Count the invoices', [{ error }]);
  await t.idle(/The model is\s+tired\./);
}

/** Sends a prompt, and returns the latch that holds the model's answer back. */
export async function startThinking(t, prompt, step, ...then) {
  const hold = latch();
  await t.say(prompt, [{ ...step, hold }, ...then]);
  await reached(hold);
  await t.terminal.waitFor(t.agent.screen.busy);
  return hold;
}

export const reached = (hold) => until('the agent waits for the model', () => hold.isReached);

/** The agent runs `sh build.sh`, which goes on until `t.finish('build.sh')`. */
export async function startBuilding(t, text) {
  const calls = [t.agent.run('sh build.sh')];
  await t.say('Build the shop', [{ text, calls }, { text: 'The build is over.' }]);
  await t.started('build.sh');
  await t.agree('during the call', { ...WORKING, doing: /build\.sh/ });
}

/** The agent wants to run commands that need permission. Its terminal or a hook waits. */
export async function proposeCommand(t, ...commands) {
  const calls = commands.map(t.agent.runAsking);
  await t.say('Release the shop', [{ calls }, { text: 'That was all.' }]);
  await t.terminal.waitFor(t.agent.screen.waits);
}

/** The terminal asks for permission to run a command. */
export async function startAsking(t, command = 'touch released.txt') {
  await proposeCommand(t, command);
  await t.dialog();
  await t.agree('at the prompt', ASKING);
}

/** Allows the open question in aepkit if it offers that, or else in the terminal. */
export async function allowWhereOffered(t) {
  const request = await t.request();
  const isOffered = request.data.respond_via.includes('control');
  if (isOffered && (await t.respond(request, '--option', 'allow'))) {
    return t.goesOn('the terminal goes on', 'That was all.');
  }
  await t.dialog();
  await t.yes();
}

export const PLAN_DIALOG = /Would you like to proceed/;

/** Claude Code, in plan mode, asks for the approval of a plan. `then` are the next steps. */
export async function startPlan(t, then) {
  // Only the request says where the plan has to go.
  const inPlanFile = (request) => ({
    file_path: request.match(/\/[^\s"]*\/plans\/[\w-]+\.md/)[0],
    content: '# Move the shop\n\n1. Copy the database\n',
  });
  await t.say('Plan the move', [
    { calls: [{ name: 'Write', input: inPlanFile }] },
    { calls: [{ name: 'ExitPlanMode', input: {} }] },
    ...then,
  ]);
  await t.dialog(PLAN_DIALOG);
  await t.agree('at the plan', ASKING);
}

export const CHOICE_DIALOG = /Enter to select/i;

/** Claude Code asks which region to take: 1 is Northland, 2 is Westland. */
export async function startChoice(t) {
  const options = [
    { label: 'Northland', description: 'Cheaper' },
    { label: 'Westland', description: 'Closer' },
  ];
  const questions = [{ question: 'Which region?', header: 'Region', multiSelect: false, options }];
  await t.say('Move the shop', [
    { calls: [{ name: 'AskUserQuestion', input: { questions } }] },
    { text: 'The region is chosen.' },
  ]);
  await t.dialog(CHOICE_DIALOG);
  await t.agree('at the question', ASKING);
}

/** Demands that `aep inbox` shows these words of a change before it is allowed. */
export async function expectOnCard(t, words) {
  const look = async () => {
    const { stdout } = await t.aep.run('inbox', '--list');
    return words.filter((word) => stdout.includes(word));
  };
  await t.expect('words in aep inbox', look, words);
}

/** Kills all agents, terminals and the monitor, as a power cut does, and starts the monitor. */
export async function crash(t) {
  const file = join(t.home, '.local/share/aepkit/plugin-state/live-sessions.json');
  const isSaved = () => existsSync(file) && /"isAgentProcess": ?true/.test(readFileSync(file));
  await until('the monitor has saved the session', isSaved);
  await endProcesses(t.home);
  await t.aep.start();
}
