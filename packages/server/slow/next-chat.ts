// Builds and runs the app of docs/kit/nextjs.md, from the page's own commands.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { reservePort, startNginx, startReceiver, tempDir } from '@aepkit/testkit';
import { findInstalledNames } from '@aepkit/testkit/markdown';
import { onTestFinished } from 'vitest';

import { type createProject, readExample, ROOT, VERSIONS } from './project.js';

const GUIDE = readFileSync(join(ROOT, 'docs/kit/nextjs.md'), 'utf8');
const blocks = (language: string) =>
  [...GUIDE.matchAll(new RegExp('```' + language + '\n([^]*?)```', 'g'))].map(([, code]) => code!);

export const [NGINX = ''] = blocks('nginx');
const PINNED = Object.entries({ ...VERSIONS, '@ai-sdk/react': '4.0.226' });

export const SLOW_TO_SAVE = 'Slow to save';
export const SLOW_ORDER = 1;
/** A slow call that needs no approval. */
export const CREDIT = { toolName: 'giveCredit', order: 1042 };
/** The same, but it reports its progress. */
export const TRANSFER = { toolName: 'transfer', order: 1042 };

/** These let a test dictate the model's answer, and hold up a save or a tool. */
const PUPPETS = {
  'lib/scripted-model.js': `import { parseJsonEventStream } from 'ai';
    import { z } from 'zod';
    import { scriptedModel } from './copied-model';

    const { doStream } = scriptedModel;
    scriptedModel.doStream = async ({ prompt, abortSignal: signal }) => {
      // The copied model plays the bad endings.
      if (/Too long|Overthink/.test(JSON.stringify(prompt.at(-1)))) return doStream({ prompt });
      await fetch(process.env.MODEL_URL, { method: 'POST', body: JSON.stringify(prompt) });
      const { body } = await fetch(process.env.MODEL_URL, { signal });
      const unwrap = new TransformStream({ transform: ({ value }, to) => to.enqueue(value) });
      return { stream: parseJsonEventStream({ stream: body, schema: z.any() }).pipeThrough(unwrap) };
    };
    export { scriptedModel };`,
  'lib/messages.ts': readExample('nextjs/lib/messages.ts').replace(
    /function saveMessage.*/,
    `$& if (JSON.stringify(message).includes('${SLOW_TO_SAVE}')) await fetch(process.env.HOLD_URL!);`,
  ),
  'lib/agent.ts': readExample('nextjs/lib/agent.ts')
    .replace(
      'async ({ order }) =>',
      `async ({ order }, { abortSignal: signal }) =>
      order === ${SLOW_ORDER} ? (await fetch(process.env.HOLD_URL!, { signal })).text() :`,
    )
    .replace(
      'tools: {',
      `$& ${CREDIT.toolName}: tool({
      inputSchema: z.object({ order: z.number() }),
      execute: async () => (await fetch(process.env.HOLD_URL!)).text(),
    }),
    ${TRANSFER.toolName}: tool({
      inputSchema: z.object({ order: z.number() }),
      async *execute() {
        yield 'Paying.';
        yield (await fetch(process.env.HOLD_URL!)).text();
      },
    }),`,
    ),
};

export type Project = Awaited<ReturnType<typeof createProject>>;

export async function buildApp({ run, write }: Project): Promise<void> {
  // The full template downloads its fonts during the build.
  await run(
    'npx -y create-next-app@16.4.3 . --yes --empty --no-eslint --skip-install --disable-git',
  );
  await run(`npm pkg set ${PINNED.map((pin) => `dependencies.${pin.join('=')}`).join(' ')}`);
  // Install this checkout, even once the guide names the registry. `npm run pack:kit` would first
  // rebuild the workspace, which other tests are using.
  const setup = blocks('sh')[0]!;
  const names = findInstalledNames(setup);
  const isOurs = (name: string) => name.startsWith('@aepkit/');
  await run(`node "$ROOT/tools/scripts/pack-kit.mjs" ${names.filter(isOurs).join(' ')}
    npm install ./vendor/*/*.tgz ${names.filter((name) => !isOurs(name)).join(' ')}
    ${setup.replace(/^npm (?:--prefix|install) .*/gm, '').replaceAll('PATH/TO/aepkit', '"$ROOT"')}
    mv lib/scripted-model.js lib/copied-model.js`);
  // Many apps have a route that also matches the path of the WebSocket.
  const catchAll = 'export const GET = () => new Response(null, { status: 404 });';
  write({ ...PUPPETS, 'app/[...rest]/route.ts': catchAll });
  await run('npm run build');
}

interface Message {
  readonly role: string;
  readonly content: readonly {
    type: string;
    text?: string;
    output?: { type: string; value?: string };
  }[];
}

/** Starts the app behind nginx, with an empty table. */
export async function startApp({ run, shell }: Project, location = NGINX) {
  const [port, proxyPort] = [await reservePort(), await reservePort()];
  const model = await startReceiver<Message[]>();
  const holds = await startReceiver();
  const dir = await tempDir();
  onTestFinished(() => [model, holds].forEach((receiver) => receiver.close()));
  onTestFinished(dir.remove);
  await run('rm -f chats.db');
  const startProxy = () => startNginx(dir.path, proxyPort, location.replace(':3000', `:${port}`));

  async function startServer() {
    const command = /scripts\.start="(.*?)"/.exec(GUIDE)![1]!;
    const server = shell(`env ${command}`, {
      PORT: `${port}`,
      MODEL_URL: model.url,
      HOLD_URL: holds.url,
    });
    onTestFinished(async () => void (await server.stop('SIGKILL')));
    await server.output(/Open http/);
    return server;
  }

  /** Waits until the model is called. `history` has a line for each part that it was given. */
  async function nextAnswer() {
    const [, ...messages] = (await model.next()).json;
    const history = messages.flatMap(({ role, content }) =>
      content.map(
        ({ type, text, output }) => `${role}: ${text ?? output?.value ?? output?.type ?? type}`,
      ),
    );
    const response = await model.nextStream();
    const write = (part: object) => response.write(`data: ${JSON.stringify(part)}\n\n`);
    const say = (delta: string) => write({ type: 'text-delta', id: 'text', delta });
    function end(delta: string, call?: { toolName?: string; order: number }) {
      say(delta);
      write({ type: 'text-end', id: 'text' });
      if (call) {
        const { toolName = 'cancelOrder', order } = call;
        const input = JSON.stringify({ order });
        write({ type: 'tool-call', toolCallId: crypto.randomUUID(), toolName, input });
      }
      const finishReason = { unified: call ? 'tool-calls' : 'stop' };
      write({ type: 'finish', finishReason, usage: { inputTokens: {}, outputTokens: {} } });
      response.end();
    }
    write({ type: 'text-start', id: 'text' });
    return { history, say, end, fail: () => response.destroy() };
  }

  return {
    origin: `http://127.0.0.1:${proxyPort}`,
    proxy: await startProxy(),
    startProxy,
    server: await startServer(),
    startServer,
    nextAnswer,
    nextHold: () => holds.nextStream(),
  };
}
