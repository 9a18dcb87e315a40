// A chat is a list of turns, each with a prompt and the agent's reply.
import { observe } from '@aepkit/ai-sdk';
import { streamText } from 'ai';

import { ask, createAgent } from './agent.js';
import { now, sql } from './db.js';
import { aep, announce, prefixOf } from './events.js';

const HISTORY_TURNS = 20;
const SAVE_INTERVAL_MS = 1000;
const DEAD_AFTER_MS = 30_000;
const SHUTDOWN = new DOMException('The server is shutting down', 'AbortError');

/** The turns of this process. */
const running = new Set();

export async function listTurns(customer, from) {
  const turns = await sql`SELECT id, author, prompt, reply, status FROM turns
    WHERE customer = ${customer} AND id >= ${from} ORDER BY id`;
  return turns.map((turn) => ({ ...turn, reply: JSON.parse(turn.reply) }));
}

/** Resolves once the prompt is stored. The turn carries on, even if every tab is closed. */
export async function startTurn(customer, author, prompt) {
  if (author === 'customer') await stopTurns(customer);
  const [{ id }] = await sql`INSERT INTO turns (customer, author, prompt, saved)
    VALUES (${customer}, ${author}, ${prompt}, ${now()}) RETURNING id`;
  const turn = { id, customer, author, reply: [], controller: new AbortController() };
  running.add(turn);
  turn.ended = runTurn(turn)
    .catch(console.error)
    .finally(() => running.delete(turn));
}

async function runTurn(turn) {
  await announce('turns', turn.customer, turn.id);
  const timer = setInterval(() => saveProgress(turn).catch(console.error), SAVE_INTERVAL_MS);
  const status = (await streamReply(turn).catch(console.error)) ?? 'failed';
  clearInterval(timer);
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
  });
  const { signal } = observed;
  const result = streamText({ ...createAgent(turn), ...observed, messages, abortSignal: signal });

  let status = 'finished';
  for await (const part of result.stream) {
    addPart(turn.reply, part);
    if (part.type === 'error') status = 'failed';
  }
  if (signal.aborted) return signal.reason === SHUTDOWN ? 'interrupted' : 'stopped';
  return status;
}

/** Keeps what the customer sees: the agent's text, and each confirmation with its answer. */
function addPart(reply, part) {
  if (part.type === 'text-start') reply.push({ role: 'agent', text: '' });
  if (part.type === 'text-delta') reply.findLast(({ role }) => role === 'agent').text += part.text;
  if (part.type === 'tool-call' && !part.invalid && ask(part)) {
    reply.push({ role: 'question', text: ask(part).prompt, id: part.toolCallId });
  }
  if (part.type === 'tool-approval-response') {
    const question = reply.findLast(({ id }) => id === part.toolCall.toolCallId);
    if (question) question.answer = part.approved ? 'allow' : 'deny';
  }
}

async function loadHistory({ id, customer }) {
  const turns = await sql`SELECT author, prompt, reply FROM turns
    WHERE customer = ${customer} AND id <= ${id} ORDER BY id DESC LIMIT ${HISTORY_TURNS}`;
  return turns.reverse().flatMap(({ author, prompt, reply }) => [
    { role: 'user', content: author === 'shop' ? `[Shop update] ${prompt}` : prompt },
    ...JSON.parse(reply)
      .filter(({ role, text }) => role === 'agent' && text.trim())
      .map(({ text }) => ({ role: 'assistant', content: text })),
  ]);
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

export const interruptTurns = () => abort([...running], SHUTDOWN);

/** Resolves once the turns are saved. */
async function abort(turns, reason) {
  for (const { controller } of turns) controller.abort(reason);
  await Promise.all(turns.map(({ ended }) => ended));
}
