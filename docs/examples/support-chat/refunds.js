// A refund waits for a manager in a row, so it outlives the turn and the process that asked for it.
import { now, sql } from './db.js';
import { announce } from './events.js';
import { pay } from './shop.js';

const EXPIRY_MS = 3 * 24 * 60 * 60_000;
const OUTCOMES = { allow: 'was approved', deny: 'was declined', timeout: 'has expired' };

/** The amount comes from the order, and never from the model. */
export async function requestRefund(turn, { order, reason }) {
  const [refund] = await sql`
    INSERT INTO refunds (id, customer, turn_id, order_id, cents, reason, expires)
    SELECT ${crypto.randomUUID()}, customer, ${turn.id}, id, cents, ${reason}, ${now(EXPIRY_MS)}
    FROM orders WHERE id = ${order} AND customer = ${turn.customer} AND status = 'delivered'
    ON CONFLICT DO NOTHING RETURNING id`;
  if (!refund) return 'Only your own delivered orders can be refunded, and each only once.';
  await announce('refunds', turn.customer, turn.id);
  return "A manager will review it within three days. You'll get the answer here.";
}

export const listRefunds = (customer) =>
  sql`SELECT id, turn_id, order_id, cents, answer FROM refunds
    WHERE customer = ${customer} AND turn_id IS NOT NULL ORDER BY expires`;

/** What a manager has to look at: open requests, and payments that were never confirmed. */
export const listInbox = () =>
  sql`SELECT refunds.*, product FROM refunds JOIN orders ON orders.id = order_id
    WHERE ended IS NULL AND (answer = 'allow' OR answer IS NULL AND turn_id IS NOT NULL)
    ORDER BY expires`;

/** The first answer wins. Only the customer can withdraw, and no manager decides their own case. */
export async function answerRefund(id, answer, user) {
  if (answer !== 'withdraw' && !user.isManager) return false;
  const [refund] = await sql`
    UPDATE refunds SET answer = ${answer}, answered_by = ${user.id}, answered = ${now()}
    WHERE id = ${id} AND answer IS NULL AND expires > ${now()} AND turn_id IS NOT NULL
      AND (customer = ${user.id}) = (${answer} = 'withdraw')
    RETURNING customer, turn_id`;
  if (refund) await announce('refunds', refund.customer, refund.turn_id);
  return Boolean(refund);
}

/** Withdraws the requests of a deleted chat. Their rows stay, or an order could be paid again. */
export async function withdrawRefunds(customer) {
  await sql`UPDATE refunds
    SET reason = '', answer = coalesce(answer, 'withdraw'), answered = coalesce(answered, ${now()})
    WHERE customer = ${customer} AND turn_id IS NULL`;
  await announce('refunds', customer);
}

/** Carries out each answer, and passes the outcome to `report`. Every server may call it. */
export async function settleRefunds(report) {
  await sql`UPDATE refunds SET answer = 'timeout', answered = ${now()}
    WHERE ended IS NULL AND answer IS NULL AND expires <= ${now()}`;
  // A crash can come between deleting a chat and withdrawing its requests.
  const orphans = await sql`SELECT DISTINCT customer FROM refunds
    WHERE ended IS NULL AND answer IS NULL AND turn_id IS NULL`;
  for (const { customer } of orphans) await withdrawRefunds(customer);
  const due = await sql`SELECT * FROM refunds
    WHERE ended IS NULL AND started IS NULL AND answer IS NOT NULL`;
  for (const refund of due) await settle(refund, report).catch(console.error);
}

async function settle(refund, report) {
  const { id, customer, answer } = refund;
  // Claim the row first. A crash can then leave a refund unpaid, but can never pay it twice.
  const [claimed] = await sql`UPDATE refunds SET started = ${now()}
    WHERE id = ${id} AND started IS NULL RETURNING id`;
  if (!claimed) return;
  if (answer === 'allow') await pay(refund);
  const [ended] = await sql`UPDATE refunds SET ended = ${now()} WHERE id = ${id} RETURNING turn_id`;
  await announce('refunds', customer, ended.turn_id);

  if (ended.turn_id === null || answer === 'withdraw') return;
  await report(refund, `Your refund request for order ${refund.order_id} ${OUTCOMES[answer]}.`);
}
