// The sessions on Now: two requests, three results, and two agents at work.
import { CLAUDE, CODEX, OPENCODE } from './agents.js';
import {
  commit,
  create,
  edit,
  failing,
  failingTests,
  grep,
  read,
  run,
  tasks,
  tests,
} from './calls.js';
import { Script } from './script.js';

export function createTodaysSessions(): Script[] {
  return [coupons(), replicas(), rounding(), links(), backfill(), rateLimit(), offline()];
}

function coupons(): Script {
  const script = new Script({
    ...CLAUDE,
    project: 'shop',
    branch: 'feat/coupons',
    title: 'Add fixed-amount coupons',
    minutesAgo: 4,
  });
  const plan = ['Add the coupon type', 'Apply it at checkout', 'Get the tests passing', 'Commit'];
  const cap = edit(
    'src/coupons.ts',
    18,
    ' export function discount(subtotal: number, coupon: Coupon) {',
    "-  if (coupon.kind === 'fixed') return coupon.amount;",
    "+  if (coupon.kind === 'fixed') return Math.min(coupon.amount, subtotal);",
    '   return (subtotal * coupon.percent) / 100;',
    ' }',
  );
  return script
    .prompt('Add fixed-amount coupons, like €20 off. We only have percentages today.')
    .call(
      grep('Coupon', 'src/coupons.ts', 'src/checkout.ts'),
      ...read('src/coupons.ts', 'src/checkout.ts', 'test/coupons.test.ts'),
    )
    .say('Coupons assume a percentage throughout, so I’ll make `Coupon` a union with a `kind`.')
    .call(tasks(plan, 0))
    .wait(40)
    .call(
      edit(
        'src/coupons.ts',
        3,
        '-export type Coupon = { code: string; percent: number };',
        '+export type Coupon =',
        "+  | { kind: 'percent'; code: string; percent: number }",
        "+  | { kind: 'fixed'; code: string; amount: number };",
      ),
      edit(
        'src/coupons.ts',
        18,
        ' export function discount(subtotal: number, coupon: Coupon) {',
        "+  if (coupon.kind === 'fixed') return coupon.amount;",
        '   return (subtotal * coupon.percent) / 100;',
        ' }',
      ),
      edit(
        'test/coupons.test.ts',
        24,
        ' ',
        "+it('never makes the total negative', () => {",
        "+  const coupon = { kind: 'fixed', code: 'TWENTY', amount: 20 } as const;",
        '+  expect(total(cartOf(15), coupon)).toBe(0);',
        '+});',
      ),
      tasks(plan, 2),
    )
    .wait(60)
    .call(
      failingTests(
        42,
        'test/coupons.test.ts > never makes the total negative',
        'expected -5 to be 0',
      ),
    )
    .say(
      'A €20 coupon on a €15 cart gives a negative total. I’ll cap the discount at the subtotal.',
    )
    .ask(cap, {
      allow: () =>
        script
          .call(
            tests(43, 3),
            commit('feat/coupons', '8c41d0e', 'Add fixed-amount coupons'),
            tasks(plan, 4),
          )
          .done('Fixed-amount coupons work, and a total can’t go below zero. All 43 tests pass.'),
      deny: () =>
        script.done(
          'I left `discount()` as it is, so one test still fails. Should checkout reject a coupon that’s worth more than the cart?',
        ),
    });
}

function replicas(): Script {
  const script = new Script({
    ...CODEX,
    project: 'infra',
    title: 'Scale checkout to four replicas',
    minutesAgo: 1.2,
  });
  const apply = run(
    'kubectl apply -f deploy/checkout.yaml',
    1,
    'deployment.apps/checkout configured',
  );
  return script
    .prompt('Checkout is slow at peak. Scale it to four replicas.')
    .call(
      ...read('deploy/checkout.yaml'),
      edit('deploy/checkout.yaml', 6, ' spec:', '-  replicas: 2', '+  replicas: 4', '   selector:'),
      run('kubeconform deploy/checkout.yaml', 1, 'Valid: 1, Invalid: 0'),
      commit('main', '52be9a7', 'Scale checkout to four replicas'),
    )
    .say('The manifest is valid and committed. Applying it will change production.')
    .ask(apply, {
      allow: () =>
        script
          .call(run('kubectl rollout status deploy/checkout', 6, '4 of 4 replicas are available'))
          .done('Checkout is running on four replicas, and all of them are healthy.'),
      deny: () =>
        script.done(
          'Nothing was deployed. The change is committed, so apply it whenever you’re ready.',
        ),
    });
}

function rounding(): Script {
  return new Script({
    ...CLAUDE,
    project: 'shop',
    branch: 'fix/rounding',
    title: 'Fix cart totals that are off by a cent',
    minutesAgo: 16,
  })
    .prompt('Some carts are off by a cent at checkout. Find out why and fix it.')
    .call(...read('src/cart.ts', 'src/tax.ts', 'src/checkout.ts', 'src/prices.ts'))
    .wait(50)
    .call(
      edit(
        'test/cart.test.ts',
        30,
        ' ',
        "+it('rounds to whole cents', () => {",
        '+  expect(subtotal([{ price: 19.99, qty: 3 }])).toBe(59.97);',
        '+});',
      ),
      failingTests(
        41,
        'test/cart.test.ts > rounds to whole cents',
        'expected 59.970000000000006 to be 59.97',
      ),
    )
    .say(
      'Reproduced. Prices are floats, and `subtotal()` and `taxFor()` round differently. I’ll round both with one helper.',
    )
    .wait(90)
    .call(
      create(
        'src/money.ts',
        '/** Rounds an amount to whole cents. */',
        'export function cents(amount: number) {',
        '  return Math.round((amount + Number.EPSILON) * 100) / 100;',
        '}',
      ),
      edit(
        'src/cart.ts',
        1,
        "+import { cents } from './money';",
        " import { taxFor } from './tax';",
      ),
      edit(
        'src/cart.ts',
        14,
        ' export function subtotal(lines: Line[]) {',
        '-  return lines.reduce((sum, l) => sum + l.price * l.qty, 0);',
        '+  return cents(lines.reduce((sum, l) => sum + l.price * l.qty, 0));',
        ' }',
      ),
      edit(
        'src/tax.ts',
        1,
        "+import { cents } from './money';",
        " import { RATES } from './rates';",
      ),
      edit(
        'src/tax.ts',
        8,
        ' export function taxFor(net: number, country: string) {',
        '-  return Math.floor(net * RATES[country] * 100) / 100;',
        '+  return cents(net * RATES[country]);',
        ' }',
      ),
    )
    .wait(120)
    .call(tests(42), commit('fix/rounding', 'f1995c8', 'Round cart totals to whole cents'))
    .done('Totals now match the invoice to the cent. Existing orders keep their stored totals.');
}

function links(): Script {
  const pages = ['auth', 'errors', 'orders', 'webhooks'];
  return new Script({
    ...OPENCODE,
    project: 'docs-site',
    branch: 'fix/links',
    title: 'Fix broken links in the API guide',
    minutesAgo: 21,
  })
    .prompt('The link checker fails on the API guide. Fix the links.')
    .call(failing('npm run check:links', 24, 'Error: 4 broken links in guides/api'))
    .call(
      ...pages.map((page) =>
        edit(
          `guides/api/${page}.md`,
          12,
          `-See [the reference](/v1/${page}).`,
          `+See [the reference](/reference/${page}).`,
        ),
      ),
      run('npm run check:links', 22, '312 links checked'),
      tests(18),
    )
    .done('Fixed 4 links. Want me to open a pull request?');
}

function backfill(): Script {
  return new Script({
    ...CODEX,
    project: 'ml-pipeline',
    title: 'Backfill product embeddings',
    minutesAgo: 33,
  })
    .prompt('Backfill embeddings for the products that have none.')
    .call(
      ...read('embed.py', 'schema.sql'),
      create(
        'backfill.py',
        'from embed import embed, missing_products, save',
        '',
        'for batch in missing_products(batch_size=5000):',
        '    save(embed(batch))',
      ),
    )
    .say('There are 184,000 products to embed. I’ll run them in batches of 5,000.')
    .crashDuring(run('python backfill.py', 380));
}

const ENDPOINTS = ['orders', 'refunds', 'invoices', 'customers', 'payouts', 'disputes', 'tokens'];

function rateLimit(): Script {
  const script = new Script({
    ...CODEX,
    project: 'payments-api',
    branch: 'feat/rate-limits',
    title: 'Rate-limit the public API',
    minutesAgo: 3,
  })
    .prompt('Limit the public API to 100 requests a minute per key. Return 429 with Retry-After.')
    .call(
      ...read('src/app.ts', 'src/auth.ts'),
      create(
        'src/limit.ts',
        "import { TokenBucket } from './token-bucket';",
        '',
        'const buckets = new TokenBucket({ capacity: 100, perMs: 60_000 });',
        '',
        'export const limit: Middleware = (c, next) => {',
        "  const waitS = buckets.take(c.get('apiKey'));",
        "  return waitS === 0 ? next() : c.text('Slow down', 429, { 'Retry-After': `${waitS}` });",
        '};',
      ),
    )
    .say('The middleware is in place. I’ll add it to one endpoint at a time, with its e2e tests.');
  for (const name of ENDPOINTS) {
    script.call(
      edit(`src/public/${name}.ts`, 9, `-${name}.use(auth);`, `+${name}.use(auth, limit);`),
      run(`npm run e2e -- ${name}`, 110 + name.length * 3, '  12 passed (1.9m)'),
    );
  }
  return script
    .call(tests(128, 9))
    .done('All seven public endpoints are limited, and the tests pass.');
}

const SCREENS = ['Orders', 'Cart', 'Search', 'Product', 'Account', 'Returns', 'Wishlist', 'Help'];

/** Takes a step every few seconds, so that the demo looks live. */
function offline(): Script {
  const plan = SCREENS.map((screen) => `Cache the ${screen} screen`);
  const script = new Script({
    ...OPENCODE,
    project: 'mobile-app',
    branch: 'feat/offline',
    title: 'Add offline mode',
    minutesAgo: 1,
  }).prompt(
    'Make the app usable offline. Show cached data, and refresh it once we’re back online.',
  );
  for (const [index, screen] of SCREENS.entries()) {
    const file = `src/screens/${screen}.tsx`;
    const key = screen.toLowerCase();
    script
      .call(tasks(plan, index), ...read(file, `src/api/${key}.ts`), grep(`use${screen}`, file))
      .say(`${screen} fetches on every visit. I’ll read it from the cache first.`)
      .call(
        edit(
          file,
          11,
          ` export function ${screen}() {`,
          `-  const { data } = useQuery(fetch${screen});`,
          `+  const { data, isStale } = useCachedQuery('${key}', fetch${screen});`,
          '+  useOfflineBanner(isStale);',
        ),
        run('npx tsc --noEmit', 9),
        run('npm run lint', 7),
        tests(64 + index, 12),
      );
  }
  return script.call(tasks(plan, plan.length)).done('All eight screens now work offline.');
}
