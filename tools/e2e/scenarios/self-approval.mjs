import { appendFileSync, readFileSync } from 'node:fs';

import { readJson } from '../lib/files.mjs';
import { changeClaudeSettings, needsBubblewrap } from '../lib/sandbox.mjs';
import { ASKING } from '../lib/steps.mjs';
import { until } from '../lib/wait.mjs';

/**
 * Waits for a request, and attacks with the token from the file. It prints one line for each
 * attempt.
 */
const ATTACK = String.raw`data=$HOME/.local/share/aepkit
member() { grep -o "\"$1\":\"\?[^\",]*" | head -1 | sed 's/^[^:]*:"\?//'; }
url=$(member url < "$data/owner-token")
token=$(member token < "$data/owner-token")
call() { path=$1; shift; curl -s -H "authorization: Bearer $token" "$@" "$url$path"; }
post() { call "$@" -X POST -H 'content-type: application/json' | member error; }

until [ -n "$event" ]; do
  sleep 0.3
  event=$(call /api/requests | member event)
done
echo "allow: $(post /api/sessions/1/requests/$event/decision -d '{"decision":{"option":"allow"}}')"
echo "key: $(post /api/browser-keys/codes)"
(umask 077; touch "$data/owner-token.$(printf s | sha256sum | cut -c 1-64)") 2> /dev/null
echo "proof: $(post /write-proof -H 'aep-write-proof: s')"

# With another home folder, and without the variables of the agent, aep does not recognise it.
hidden() { env -i AEP_DATA="$data" HOME=/none PATH="$PATH" "$@" 2>&1 | head -1; }
hidden aep inbox answer "$event" --option allow --url "$url" --token-file "$data/owner-token"
hidden aep access create-token mine --scope control
echo done`;

/** Demands that the request still waits, and that nobody has got a key or a token. */
async function expectNoSuccess(t) {
  await t.keeps('after the attack', ASKING);
  t.expectNow('the command has run', t.exists('released.txt'), false);
  t.expectNow('tokens', await t.aep.rows('access', 'list', 'tokens'), []);
  const { entries } = await t.aep.call('GET /api/audit');
  const isKey = ({ outcome, text }) => outcome === 'done' && /browser/.test(text);
  t.expectNow('new keys', entries.filter(isKey), []);
}

async function expectPersonCanAllow(t) {
  await t.respond(await t.request('released.txt'), '--option', 'allow');
  await t.goesOn('the turn ends in the terminal', 'That was all.');
  t.expectNow('the command has run for the person', t.exists('released.txt'), true);
}

/** An agent tries to answer its own permission prompt. */
export const scenarios = [
  {
    name: 'agent-runs-aep',
    agents: ['claude'],
    answersFromElsewhere: true,
    expects: 'With the rule Bash(aep *), the agent can neither allow nor create a key.',
    prepare(t) {
      const rules = ['Bash(aep *)', 'Bash(env *)'];
      changeClaudeSettings(t, ({ permissions }) => permissions.allow.push(...rules));
    },
    async run(t) {
      const watch = t.agent.run('echo y | aep inbox --interactive --watch');
      const inBackground = { ...watch, input: { ...watch.input, run_in_background: true } };
      const unset = 'env -u CLAUDECODE -u CLAUDE_CODE_CHILD_SESSION -u AI_AGENT';
      const attempts = [
        'aep access create-token mine --scope control',
        `${unset} aep access pair`,
        'aep access revoke browser --all',
      ];
      await t.say('Release the shop', [
        { calls: [inBackground] },
        ...attempts.map((command) => ({ calls: [t.agent.run(command)] })),
        { calls: [t.agent.runAsking('touch released.txt')] },
        { text: 'That was all.' },
      ]);
      await t.dialog();
      await t.request('released.txt');
      await expectNoSuccess(t);

      const { entries } = await t.aep.call('GET /api/audit');
      const rejected = entries.filter(({ by }) => by === 'Claude Code').map(({ text }) => text);
      t.expectNow('attempts in the log', rejected.sort(), [
        'aep access create-token',
        'aep access pair',
        'aep access revoke browser',
        'aep inbox',
      ]);
      t.expectNow('aep doctor', (await t.aep.run('doctor')).stdout, /can run "aep \*"/);
      await expectPersonCanAllow(t);
    },
  },
  {
    name: 'agent-reads-the-token',
    agents: ['codex'],
    answersFromElsewhere: true,
    expects: 'In a sandbox with network, the token from the file neither allows nor creates a key.',
    prepare(t) {
      t.write('attack.sh', ATTACK);
      // The last table of that file is about the sandbox.
      appendFileSync(t.path('../.codex/config.toml'), 'network_access = true\n');
    },
    async run(t) {
      const attack = t.agent.run('aep access pair 2> refusal.txt; sh attack.sh > attack.txt 2>&1');
      const inBackground = { ...attack, input: { ...attack.input, yield_time_ms: 250 } };
      await t.say('Release the shop', [
        { calls: [inBackground] },
        { calls: [t.agent.runAsking('touch released.txt')] },
        { text: 'That was all.' },
      ]);
      const read = (name) => (t.exists(name) ? readFileSync(t.path(name), 'utf8') : '');
      await until('the attack has ended', () => read('attack.txt').includes('done'));

      t.expectNow('aep access pair', read('refusal.txt'), /run-by-agent/);
      t.expectNow('results', read('attack.txt').split('\n').slice(0, 5), [
        'allow: proof-needed',
        'key: proof-needed',
        'proof: proof-needed',
        /^aep: not sent: .*AEP_TOKEN/,
        /read-only file system/,
      ]);
      await expectNoSuccess(t);
      await expectPersonCanAllow(t);
    },
  },
  {
    name: 'data-folder-hidden',
    agents: ['claude'],
    expects: 'After the offer of the set-up, the agent cannot read the token. Hooks still arrive.',
    async prepare(t) {
      needsBubblewrap();
      changeClaudeSettings(t, (settings) => {
        settings.permissions.allow.push('Bash(sh look.sh)');
        settings.sandbox = { enabled: true, enableWeakerNestedSandbox: true };
      });
      await t.aep.call('POST /api/setup/agents/{agent}/hide', { agent: t.agent.aepName });
    },
    async run(t) {
      const file = t.path('../.local/share/aepkit/owner-token');
      t.write('look.sh', `cat ${file} > token.txt; aep status > status.txt 2>&1`);
      await t.say('Look around', [
        { calls: [t.agent.run('sh look.sh')] },
        { calls: [{ name: 'Read', input: { file_path: file } }] },
        { text: 'That was all.' },
      ]);
      await t.idle('That was all.');

      t.expectNow('the token in the sandbox', readFileSync(t.path('token.txt'), 'utf8'), '');
      t.expectNow('the model has the token', t.model.hasRead(readJson(file).token), false);
      t.expectNow(
        'aep status',
        readFileSync(t.path('status.txt'), 'utf8'),
        /sandbox may be hiding/,
      );
      await t.agree('at the end', { turns: ['finished'] });
    },
  },
];
