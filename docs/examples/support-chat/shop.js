// Stands in for your shop: a few orders, and a payment provider that only prints.
import { sql } from './db.js';

await sql`INSERT INTO orders VALUES
  (1041, 'kim', 'Sencha, 100 g', 1450, 'delivered'),
  (1042, 'kim', 'Cast-iron teapot', 6400, 'delivered'),
  (1043, 'kim', 'Earl Grey, 250 g', 1800, 'packing'),
  (1044, 'kim', 'Bamboo whisk', 1200, 'packing'),
  (2041, 'ada', 'Matcha gift set', 4850, 'delivered'),
  (2042, 'ada', 'Rooibos, 250 g', 1100, 'packing')
  ON CONFLICT DO NOTHING`;

export const listOrders = (customer) =>
  sql`SELECT id, product, cents, status FROM orders WHERE customer = ${customer} ORDER BY id`;

export async function cancelOrder(customer, order) {
  const [cancelled] = await sql`UPDATE orders SET status = 'cancelled'
    WHERE id = ${order} AND customer = ${customer} AND status = 'packing' RETURNING id`;
  if (!cancelled) return "You have no order with that number that's still being packed.";
  console.log(`Cancelled order ${order}`);
  return `Order ${order} is cancelled, and you won't be charged.`;
}

/** Give your provider `refund.id` as the idempotency key, and a timeout: other refunds wait. */
export function pay(refund) {
  console.log(`Paid ${refund.cents} cents for order ${refund.order_id}`);
}
