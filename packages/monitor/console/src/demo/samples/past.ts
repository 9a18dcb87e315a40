// A month of finished sessions, for Sessions, search and Insights.
import { CLAUDE, CODEX, OPENCODE } from './agents.js';
import { commit, edit, failing, grep, read, run, tests } from './calls.js';
import { type Call, Script } from './script.js';

/** Each project's main command, its duration in seconds, and its recurring error. */
const COMMANDS = {
  shop: ['npm run e2e', 95, 'Error: connect ECONNREFUSED 127.0.0.1:5432'],
  'payments-api': ['npm run migrate', 40, 'error: lock timeout on table "refunds"'],
  'mobile-app': ['./gradlew assembleDebug', 210, 'Error: SDK location not found'],
  infra: ['docker build .', 150, 'ERROR: failed to solve: no space left on device'],
  'docs-site': ['npm run build', 30, 'Error: dead link in guides/index.md'],
} as const;

type Work = readonly [
  project: keyof typeof COMMANDS,
  branch: string,
  title: string,
  file: string,
  before: string,
  after: string,
  summary: string,
];

/** The latest first. */
// prettier-ignore
const WORK: readonly Work[] = [
  ['payments-api', 'feat/refund-reason', 'Add a reason to refunds', 'db/refunds.sql', 'amount integer NOT NULL', 'amount integer NOT NULL, reason text', 'Refunds now have an optional reason. The migration ran without downtime.'],
  ['shop', 'fix/guest-cart', 'Keep the cart after signing in', 'src/session.ts', 'session.cart = [];', 'session.cart = merge(guest.cart, user.cart);', 'A guest’s cart is now merged into the account’s cart.'],
  ['infra', 'main', 'Shrink the checkout image', 'Dockerfile', 'FROM node:24', 'FROM node:24-slim', 'The image went from 1.1 GB to 240 MB.'],
  ['payments-api', 'feat/backoff', 'Retry failed webhooks with backoff', 'src/webhooks.ts', 'const delay = 1000;', 'const delay = 1000 * 2 ** attempt;', 'Webhooks back off exponentially, and give up after eight attempts.'],
  ['mobile-app', 'perf/cold-start', 'Speed up the cold start', 'src/App.tsx', 'await loadCatalog();', 'void loadCatalog();', 'The catalog loads after the first screen, which saves 2.8 seconds.'],
  ['shop', 'fix/flaky-e2e', 'Fix the flaky checkout test', 'e2e/checkout.ts', 'await sleep(500);', 'await expect(total).toBeVisible();', 'The test raced the tax request. It passed 50 runs in a row.'],
  ['docs-site', 'main', 'Document webhook signatures', 'guides/webhooks.md', 'Webhooks are signed.', 'Verify the `Signature` header before you trust a webhook.', 'The guide now explains how to verify a signature.'],
  ['payments-api', 'fix/currency', 'Return 422 for an unknown currency', 'src/refunds.ts', 'throw new Error(currency);', 'throw new Unprocessable(currency);', 'An unknown currency is now a 422 instead of a 500.'],
  ['infra', 'main', 'Alert on checkout latency', 'alerts/checkout.yaml', 'threshold: 5s', 'threshold: 800ms', 'On-call is paged when p95 stays above 800 ms for five minutes.'],
  ['shop', 'perf/images', 'Lazy-load product images', 'src/Product.tsx', '<img src={url} />', '<img src={url} loading="lazy" />', 'The category page loads 3.4 MB less.'],
  ['mobile-app', 'fix/empty-orders', 'Fix the crash on empty orders', 'src/screens/Orders.tsx', 'const last = orders[0].date;', 'const last = orders[0]?.date;', 'New accounts see an empty list instead of a crash.'],
  ['payments-api', 'perf/payouts', 'Index payouts by merchant', 'db/payouts.sql', '-- no indexes yet', 'CREATE INDEX CONCURRENTLY ON payouts (merchant_id);', 'The payout report takes 90 ms instead of 6 seconds.'],
  ['shop', 'feat/currencies', 'Show prices in the visitor’s currency', 'src/prices.ts', "format(price, 'EUR');", 'format(convert(price, currency), currency);', 'Prices follow the locale. Checkout still charges in euros.'],
  ['infra', 'main', 'Move staging to the new region', 'staging/main.tf', 'region = "west-1"', 'region = "north-2"', 'Staging has moved. Migrate the database before you delete the old cluster.'],
  ['docs-site', 'feat/dark-code', 'Add dark mode to code samples', 'theme/code.css', 'background: #fff;', 'background: light-dark(#fff, #16181d);', 'Code samples follow the system theme.'],
  ['payments-api', 'fix/idempotency', 'Make refunds idempotent', 'src/refunds.ts', 'await refunds.insert(refund);', 'await refunds.insertOnce(key, refund);', 'A repeated request returns the first refund.'],
  ['shop', 'feat/postcodes', 'Validate postcodes at checkout', 'src/address.ts', "return postcode !== '';", 'return POSTCODES[country].test(postcode);', 'Postcodes are checked for all 14 shipping countries.'],
  ['mobile-app', 'feat/deep-links', 'Open orders from notifications', 'src/push.ts', "navigate('Home');", "navigate('Order', { id });", 'Tapping a notification opens its order.'],
  ['payments-api', 'perf/export', 'Stream the nightly export', 'src/export.ts', 'const rows = await query.all();', 'const rows = query.stream();', 'The export peaks at 80 MB of memory instead of 3 GB.'],
  ['shop', 'feat/fuzzy', 'Tolerate typos in search', 'src/search.ts', 'fuzziness: 0,', "fuzziness: 'auto',", 'Searching for “sneekers” now finds sneakers.'],
];

const AGENTS = [CLAUDE, CODEX, CLAUDE, OPENCODE, CLAUDE, CODEX, CLAUDE];

export function createPastSessions(): Script[] {
  return WORK.map(createSession).reverse();
}

/** Derives timings, sizes and outcomes from the index, so the sessions vary deterministically. */
function createSession(
  [project, branch, title, file, before, after, summary]: Work,
  index: number,
): Script {
  const agent = AGENTS[index % AGENTS.length] ?? CLAUDE;
  const minutesAgo = 130 + index * 700 + index ** 2 * 76;
  const tokens = 60_000 + ((index * 37) % 9) * 12_000;
  const [command, seconds, error] = COMMANDS[project];
  const slowCall = run(command, seconds + index * 3);
  const failedCalls: Call[] = index % 7 === 5 ? [] : [failing(command, seconds / 3, error)];
  const script = new Script({ ...agent, project, branch, title, minutesAgo, tokens })
    .prompt(`${title}.`)
    .call(grep(before, file), ...read(file, 'README.md', 'package.json').slice(0, 1 + (index % 3)))
    .wait(40 + (index % 5) * 50)
    .call(edit(file, 10 + index, `-${before}`, `+${after}`), ...failedCalls)
    .askAndWait(slowCall, 20 + ((index * 47) % 260))
    .call(tests(40 + index))
    .done(summary);
  if (index % 5 === 4) return script.end();
  const sha = (0x3a7c91d + index * 0x9d2f53).toString(16);
  return script
    .wait(120 + (index % 3) * 400)
    .prompt('Looks good. Commit it.')
    .call(commit(branch, sha, title))
    .done(`Committed as ${sha} on ${branch}.`)
    .end();
}
