// A chat is a list of turns, each with a prompt and the agent's reply.
import { setTimeout as sleep } from 'node:timers/promises';

import { observe } from '@aepkit/ai-sdk';
import { streamText } from 'ai';

import { ask, createAgent } from './agent.js';
import { now, sql } from './db.js';
import { aep, announce, prefixOf } from './events.js';
import { addPart, loadHistory } from './history.js';
import { printError, warnIfModelIsDown } from './model.js';

const SHOWN_TURNS = 1000;
const SAVE_INTERVAL_MS = 1000;
const DEAD_AFTER_MS = 30_000;
const SHUTDOWN = new DOMException('The server is shutting down', 'AbortError');

/** The turns of this process. */
const running = new Set();
let isShuttingDown = false;

export async function listTurns(customer, from) {
  const turns = await sql`SELECT id, author, prompt, reply, status FROM turns
    WHERE customer = ${customer} AND id >= ${from} ORDER BY id DESC LIMIT ${SHOWN_TURNS}`;
  return turns.reverse().map((turn) => ({ ...turn, reply: JSON.parse(turn.reply) }));
}

/** Resolves once the prompt is stored. The turn carries on, even if every tab is closed. */
export async function startTurn(customer, author, prompt, follows = null) {
  if (author === 'customer') await stopTurns(customer);
  const [{ id }] = await sql`INSERT INTO turns (customer, author, prompt, follows, saved)
    VALUES (${customer}, ${author}, ${prompt}, ${follows}, ${now()}) RETURNING id`;
  const turn = { id, customer, author, prompt, reply: [], controller: new AbortController() };
  running.add(turn);
  turn.ended = runTurn(turn)
    .catch(console.error)
    .finally(() => running.delete(turn));
}

async function runTurn(turn) {
  await announce('turns', turn.customer, turn.id);
  const timer = setInterval(() => saveProgress(turn).catch(console.error), SAVE_INTERVAL_MS);
  const status = (await streamReply(turn).catch((error) => printError({ error }))) ?? 'failed';
  clearInterval(timer);
  if (status === 'failed') void warnIfModelIsDown();
  // The customer has already read this answer, so a database that's restarting mustn't lose it.
  for (const deadline = Date.now() + DEAD_AFTER_MS; Date.now() < deadline;) {
    try {
      return await saveEnd(turn, status);
    } catch (error) {
      if (isShuttingDown) throw error;
      console.error(error);
      await sleep(SAVE_INTERVAL_MS);
    }
  }
}

async function saveEnd(turn, status) {
  // An UPDATE can't bring back a chat that was deleted in the meantime.
  await sql`UPDATE turns SET reply = ${JSON.stringify(turn.reply)}, status = ${status}
    WHERE id = ${turn.id}`;
  await announce('turns', turn.customer, turn.id);
}

/** Fills in `turn.reply`, and returns how the turn ended. */
async function streamReply(turn) {
  const messages = await loadHistory(turn);
  const observed = observe({
    agent: 'support',
    transport: aep.transport,
    name: `${prefixOf(turn.customer)}/${turn.id}`,
    ceiling: 'full',
    ceilings: { tool: 'redacted' },
    stream: true,
    ask,
    abortSignal: turn.controller.signal,
    onIssue: printError,
  });
  const { signal } = observed;
  const result = streamText({
    ...createAgent(turn),
    ...observed,
    messages,
    abortSignal: signal,
    onError: printError,
    // Before a tool acts, save its call, and check whether another server has ended this turn.
    // The pause lets the stream's reader catch up, or the reply might not have the call yet.
    onToolExecutionStart: () => sleep(0).then(() => saveProgress(turn)),
  });

  let hasFailed = false;
  for await (const part of result.stream) {
    addPart(turn.reply, part);
    if (part.type === 'error') hasFailed = true;
  }
  if (signal.aborted) return signal.reason === SHUTDOWN ? 'interrupted' : 'stopped';
  if (hasFailed) return 'failed';
  // The token limit ends a turn in mid-sentence or in mid-thought, and the step limit after a call.
  const { finishReason, text, toolCalls } = await result.finalStep;
  return finishReason === 'stop' && text.trim() && toolCalls.length === 0 ? 'finished' : 'cut';
}

/**
 * Proves that the turn is alive. It's also how a turn learns that another server has deleted its
 * chat, or has taken the customer's next message.
 */
async function saveProgress({ id, customer, reply, controller }) {
  const [saved] = await sql`UPDATE turns SET reply = ${JSON.stringify(reply)}, saved = ${now()}
    WHERE id = ${id} AND status = 'running' AND NOT EXISTS
      (SELECT 1 FROM turns WHERE customer = ${customer} AND id > ${id} AND author = 'customer')
    RETURNING id`;
  if (!saved) controller.abort();
}

export async function markDeadTurns() {
  const dead = await sql`UPDATE turns SET status = 'interrupted'
    WHERE status = 'running' AND saved < ${now(-DEAD_AFTER_MS)} RETURNING id, customer`;
  for (const { id, customer } of dead) await announce('turns', customer, id);
}

export async function deleteTurns(customer) {
  await stopTurns(customer);
  await sql`DELETE FROM turns WHERE customer = ${customer}`;
  await announce('turns', customer);
}

const stopTurns = (customer) => abort([...running].filter((turn) => turn.customer === customer));

export function interruptTurns() {
  isShuttingDown = true;
  return abort([...running], SHUTDOWN);
}

/** Resolves once the turns are saved. */
async function abort(turns, reason) {
  for (const { controller } of turns) controller.abort(reason);
  await Promise.all(turns.map(({ ended }) => ended));
}
