// The recipes of docs/kit/recipes.md for Vite, SvelteKit and Nuxt, in their real dev servers.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { reservePort } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { createProject, readExample, ROOT } from './project.js';

needs('sh');
skipUnless(hasChromium, NO_CHROMIUM);

const PATIENTLY = { timeout: 90_000 };
const PAGE = readFileSync(join(ROOT, 'docs/kit/recipes.md'), 'utf8');
/** Returns the code block whose first line has this text. */
const block = (text: string) =>
  PAGE.match(/(?<=^```\w+\n)[^]*?(?=^```$)/gm)!.find((code) =>
    code.split('\n')[0]!.includes(text),
  )!;

const LOGIN = `export function findUser(cookie) {
  const id = /user=(\\w+)/.exec(cookie ?? '')?.[1];
  return id && { id };
}`;
/** Answers the user in the query, and says how the turn ended. */
const TURN = `async function turn(url) {
  const id = url.split('?')[1];
  return id ? answer({ id }, 'Help').catch((error) => error.name) : 'VERSION';
}`;
const VUE_APP = `<script setup>
  import { onMounted, ref } from 'vue';
  import Buttons from './Buttons.vue';
  const user = ref();
  onMounted(() => (window.showUser = (id) => (user.value = id)));
</script>
<template><h1>VERSION</h1><Buttons v-if="user" :key="user" /></template>`;

interface Framework {
  readonly dependencies: Record<string, string>;
  /** VERSION changes with each hot reload. */
  readonly files: Record<string, string>;
  readonly dev: string;
}

const FRAMEWORKS: Record<string, Framework> = {
  Vite: {
    dependencies: { vite: '8.4.0', vue: '3.5.49', '@vitejs/plugin-vue': '6.1.2' },
    files: {
      'vite.config.js': `import vue from '@vitejs/plugin-vue';
        import { getAep } from './aep.js';
        import { answer } from './agent.js';
        ${TURN.replace('VERSION', 'Second') /* An edit here would restart Vite. */}
        const route = { name: 'route', async configureServer({ middlewares }) {
          await getAep();
          middlewares.use('/turn', async ({ url }, response) => response.end(await turn(url)));
        } };
        export default { plugins: [vue(), route], ${block('server: {')} };`,
      'index.html': `<body><script type="module">
        import { createApp } from 'vue';
        import App from './App.vue';
        createApp(App).mount('body');
      </script></body>`,
      'App.vue': VUE_APP,
      'Buttons.vue': readExample('components/Buttons.vue'),
      'aep.js': readExample('components/aep.js'),
      'agent.js': readExample('components/agent.js'),
      'login.js': LOGIN,
    },
    dev: 'vite',
  },
  SvelteKit: {
    dependencies: {
      vite: '8.4.0',
      svelte: '5.64.0',
      '@sveltejs/kit': '3.7.0',
      '@sveltejs/vite-plugin-svelte': '7.4.0',
    },
    files: {
      'vite.config.js': `import { sveltekit } from '@sveltejs/kit/vite';
        export default { plugins: [sveltekit()], ${block('server: {')} };`,
      'src/app.html': '<head>%sveltekit.head%</head><body><div>%sveltekit.body%</div></body>',
      'src/hooks.server.js': readExample('components/hooks.server.js'),
      'src/lib/server/aep.js': readExample('components/aep.js'),
      'src/lib/server/agent.js': readExample('components/agent.js'),
      'src/lib/server/login.js': `${LOGIN} // VERSION`,
      'src/routes/Buttons.svelte': readExample('components/Buttons.svelte'),
      'src/routes/+page.svelte': `<script>
          import { onMount } from 'svelte';
          import Buttons from './Buttons.svelte';
          let user = $state();
          onMount(() => void (window.showUser = (id) => (user = id)));
        </script>
        <h1>VERSION</h1>{#if user}{#key user}<Buttons />{/key}{/if}`,
      'src/routes/turn/+server.js': `import { answer } from '../../lib/server/agent.js';
        ${TURN}
        export const GET = async ({ url }) => new Response(await turn(url.href));`,
    },
    dev: 'vite dev',
  },
  Nuxt: {
    dependencies: { nuxt: '4.7.1' },
    files: {
      'nuxt.config.ts': `export default defineNuxtConfig({
        telemetry: false, devtools: { enabled: false }, ${block('nitro: {')}
      });`,
      'app/app.vue': VUE_APP,
      'app/Buttons.vue': readExample('components/Buttons.vue'),
      'server/plugins/aep.js': readExample('components/nitro-plugin.js'),
      'server/utils/aep.js': readExample('components/aep.js'),
      'server/utils/agent.js': readExample('components/agent.js'),
      'server/utils/login.js': LOGIN,
      'server/routes/turn.js': `${TURN}
        export default defineEventHandler(({ path }) => turn(path));`,
    },
    dev: 'nuxt dev',
  },
};

it.each(Object.entries(FRAMEWORKS))(
  'in %s, a page allows and stops, after a hot reload too, and as the next user',
  { timeout: 900_000 },
  async (_, { dependencies, files, dev }) => {
    const [port, aepPort] = [await reservePort(), await reservePort()];
    const origin = `http://127.0.0.1:${port}`;
    const { write, shell, run, remove } = await createProject({ NODE_ENV: undefined });
    onTestFinished(remove);
    function save(version: string, only = '') {
      for (const [name, code] of Object.entries(files)) {
        if (!code.includes(only)) continue;
        write({ [name]: code.replaceAll('3001', `${aepPort}`).replaceAll('VERSION', version) });
      }
    }
    write({ 'package.json': JSON.stringify({ type: 'module', dependencies }) });
    save('First');
    await run('node "$ROOT/tools/scripts/pack-kit.mjs" server client emitter');
    await run('npm install ./vendor/aepkit-*/*.tgz');
    const app = shell(`node_modules/.bin/${dev} --host 127.0.0.1 --port ${port}`);
    onTestFinished(async () => void (await app.stop()));
    await app.output(/ready in/i);

    await using browser = await launchBrowser();
    const page = await browser.newPage();
    await page.goto(origin);

    // A dev server may reload the page at any time, which forgets its user.
    const untilAsked = (user: string) =>
      expect
        .poll(async () => {
          await page.evaluate(`window.showUser?.('${user}')`).catch(() => undefined);
          return page.getByRole('button', { name: 'Allow' }).count();
        }, PATIENTLY)
        .toBe(1);

    async function allowAndStop(user: string) {
      await page.context().addCookies([{ name: 'user', value: user, url: origin }]);
      const outcome = fetch(`${origin}/turn?${user}`).then((response) => response.text());
      await untilAsked(user);
      for (const name of ['Allow', 'Stop']) {
        await page.getByRole('button', { name }).click();
        await page.getByRole('button', { name }).waitFor({ state: 'detached' });
      }
      expect(await outcome).toBe('AbortError');
      expect(await page.getByRole('alert').allTextContents()).toEqual(['']);
    }

    // While this response is open, Nuxt keeps its old code running.
    const waiting = new AbortController();
    fetch(`${origin}/turn?bob`, waiting).catch(() => undefined);
    await allowAndStop('kim');

    save('Second', 'VERSION');
    await page.getByRole('heading', { name: 'Second' }).waitFor(PATIENTLY);
    await expect.poll(async () => (await fetch(`${origin}/turn`)).text(), PATIENTLY).toBe('Second');
    waiting.abort();
    await allowAndStop('kim');
    await allowAndStop('ada');
  },
);
