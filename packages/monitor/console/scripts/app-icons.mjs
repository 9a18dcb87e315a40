// Renders the icons for home screens and notifications from icon.svg. Run it when that changes.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { launchBrowser } from '@aepkit/testkit/browser';

const folder = join(import.meta.dirname, '../src/public/assets');
const svg = readFileSync(join(folder, 'icon.svg'), 'utf8');
// Phones apply their own mask to an icon, and only use a badge's alpha channel.
const ICONS = [
  ['app-192', 192, 'rect { rx: 0 }'],
  ['app-512', 512, 'rect { rx: 0 }'],
  ['badge', 96, 'rect { display: none }'],
];

const browser = await launchBrowser();
const page = await browser.newPage();
for (const [name, size, style] of ICONS) {
  await page.setViewportSize({ width: size, height: size });
  await page.setContent(`<style>body { margin: 0 } svg { display: block } ${style}</style>${svg}`);
  await page.screenshot({ path: join(folder, `${name}.png`), omitBackground: true });
}
await browser.close();
