// The route handler of docs/kit/recipes.md and a client component, in a real Next.js app.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { reservePort } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { createProject, ROOT, VERSIONS } from './project.js';

const PAGE = readFileSync(join(ROOT, 'docs/kit/recipes.md'), 'utf8');
const recipe = (heading: string) =>
  /```jsx?\n([^]*?)```/.exec(PAGE.split(`## ${heading}\n`)[1]!)![1]!;

const FILES = {
  'package.json': JSON.stringify({ dependencies: VERSIONS }),
  'app/aep/[...path]/route.js': recipe('A route handler'),
  'app/calls.jsx': `'use client';
    import { connect } from '@aepkit/client/http';
    import { useEffect, useState } from 'react';

    export function Calls({ token }) {
      const [calls, setCalls] = useState({});
      useEffect(() => {
        const client = connect('/aep', { token });
        (async () => {
          for await (const event of client.subscribe({ filter: { type: 'tool.*' }, from: 'all' })) {
            const text = event.subject + ': ' + event.type.replace('tool.', '');
            setCalls((known) => ({ ...known, [event.session]: text }));
          }
        })();
        return () => void client.close();
      }, [token]);
      return <ul>{Object.entries(calls).map(([key, text]) => <li key={key}>{text}</li>)}</ul>;
    }`,
  'app/layout.jsx': 'export default ({ children }) => <html><body>{children}</body></html>;',
  'app/page.jsx': `import { Calls } from './calls';
    export default () => <Calls token={process.env.PAGE_TOKEN} />;`,
  'app/chat/route.js': `import { observe } from '@aepkit/ai-sdk';
    import { generateText, jsonSchema } from 'ai';
    import { MockLanguageModelV4 } from 'ai/test';
    import { after } from 'next/server';

    const model = new MockLanguageModelV4({ doGenerate: {
      content: [{ type: 'tool-call', toolCallId: 'c1', toolName: 'refund', input: '{}' }],
      finishReason: { unified: 'tool-calls' },
      usage: { inputTokens: {}, outputTokens: {} },
      warnings: [],
    } });
    const tools = { refund: { inputSchema: jsonSchema({}), execute: () => 'done' } };

    export async function POST(request) {
      const observed = observe({ agent: 'chat', ask: await request.json() });
      await generateText({ model, tools, prompt: 'Hi', ...observed });
      after(observed.flush());
      return new Response();
    }`,
};

it(
  'a Next.js app reports to its own route, and shows the calls live',
  { timeout: 900_000 },
  async ({ skip }) => {
    needs('sh');
    skip(!hasChromium, NO_CHROMIUM);
    const PORT = String(await reservePort());
    const origin = `http://127.0.0.1:${PORT}`;
    const { write, shell, run, remove } = await createProject({
      PORT,
      AEP_URL: `${origin}/aep`,
      AEP_TOKEN: 'a-token-for-the-agents',
      PAGE_TOKEN: 'a-token-for-the-page',
      NODE_ENV: 'production',
    });
    onTestFinished(remove);
    write(FILES);

    const printed = await run('node "$ROOT/tools/scripts/pack-kit.mjs" server ai-sdk');
    await run(/npm install .*/.exec(printed)![0]);
    await run('node_modules/.bin/next build');
    const app = shell('node_modules/.bin/next start --hostname 127.0.0.1');
    onTestFinished(async () => void (await app.stop('SIGKILL')));
    await app.output(/Ready/);

    await using browser = await launchBrowser();
    const page = await browser.newPage();
    const calls = async () => (await page.getByRole('listitem').allTextContents()).sort();
    await page.goto(origin);
    for (const body of ['false', 'true']) await fetch(`${origin}/chat`, { method: 'POST', body });
    await expect.poll(calls).toEqual(['refund: completed', 'refund: denied']);
    await page.reload();
    await expect.poll(calls).toEqual(['refund: completed', 'refund: denied']);
    expect(app.stderr()).toContain('offers no WebSocket');
    await run('node "$ROOT/apps/cli/bin/aep.js" conformance "$AEP_URL"');
  },
);
