// Records two tabs of the support chat for its tutorial, as docs/images/support-chat.gif.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { launch, tempDir } from '@aepkit/testkit';
import { launchBrowser } from '@aepkit/testkit/browser';
import { PNG } from 'pngjs';

import { toGif } from './lib/film.mjs';

const ROOT = join(import.meta.dirname, '../..');
const TAB = { width: 440, height: 540 };
const SIZE = { width: 2 * TAB.width + 3 * 16, height: TAB.height + 72 };
const SCENE = `<style>
  body { display: grid; grid: 56px auto / 1fr 1fr; gap: 0 16px; margin: 0 16px; background: #dfe1e7 }
  p { grid-column: span 2; margin: auto; font: 20px system-ui, sans-serif; color: #17181c }
  img { border-radius: 10px }
</style><p></p><img><img>`;

await using dir = await tempDir();
await using browser = await launchBrowser();
// The example's tests can set the model's pace, which keeps the film the same on a slow machine.
const app = launch(process.execPath, {
  args: ['--import', './test/integration/pace.mjs', 'server.js'],
  cwd: join(ROOT, 'docs/examples/support-chat'),
  env: {
    PORT: '0',
    DATA: dir.path,
    DATABASE_URL: '',
    MODEL_URL: '',
    MODEL_NAME: '',
    MODEL_API_KEY: '',
  },
});
const [url] = await app.output(/http:\S+/);
const context = await browser.newContext({ viewport: TAB });
await context.addCookies([{ name: 'user', value: 'kim', url }]);
const left = await context.newPage();
const right = await context.newPage();
await Promise.all([left.goto(url), right.goto(url)]);
await Promise.all([left, right].map((tab) => tab.waitForSelector('#welcome')));
const scene = await browser.newPage({ viewport: SIZE });
await scene.setContent(SCENE);
const frames = [];
let caption = '';

async function shoot(ms, text = caption) {
  caption = text;
  const shots = await Promise.all([left, right].map((tab) => tab.screenshot()));
  const images = shots.map((shot) => `data:image/png;base64,${shot.toString('base64')}`);
  await scene.evaluate(
    ([text, ...sources]) => {
      document.querySelector('p').textContent = text;
      const load = (image, index) => Object.assign(image, { src: sources[index] }).decode();
      return Promise.all([...document.images].map(load));
    },
    [caption, ...images],
  );
  frames.push({ ms, pixels: new Uint8Array(PNG.sync.read(await scene.screenshot()).data) });
}

const waitFor = (selector, tabs = [left, right]) =>
  Promise.all(tabs.map((tab) => tab.waitForSelector(selector)));

/** Lets the model write two words at a time, until the tabs show each of these. */
async function write(phrases, tabs) {
  for (const phrase of phrases) {
    app.child.stdin.write('2\n');
    await waitFor(`li:has-text("${phrase}")`, tabs);
    await shoot(300);
  }
}

await left.getByRole('textbox').fill('Please cancel order 1043');
await shoot(1500, 'One chat, open in two tabs');
await left.keyboard.press('Enter');
await write(['course.', 'I can', 'can cancel order', '1043 if']);
await left.goto('about:blank');
await shoot(900, 'Reload in the middle of an answer');
await write(["it hasn't"], [right]);
await left.goto(url);
await write(['left our', 'warehouse. I', 'just need', 'go-ahead']);
app.child.stdin.write('3\n');
await waitFor('li button');
await shoot(2500, 'The tool waits for approval');
await right.getByRole('button', { name: 'Allow' }).click();
await waitFor('.allow');
await shoot(1200, 'Allow it in either tab');
app.child.stdin.write('Infinity\n');
await waitFor('li:has-text("be charged.")');
await Promise.all(
  [left, right].map((tab) => tab.waitForSelector('[name=Stop]', { state: 'hidden' })),
);
await shoot(3000);

writeFileSync(join(ROOT, 'docs/images/support-chat.gif'), toGif(frames, SIZE));
await app.stop();
