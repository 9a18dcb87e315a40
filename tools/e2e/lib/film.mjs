// Records the terminal beside the page as a GIF. The scenario takes each frame and says how long it
// lasts, so the film has the same pace on a slow machine.
import { writeFileSync } from 'node:fs';

import Anser from 'anser';
import gifenc from 'gifenc';
import { PNG } from 'pngjs';

import { openWindow } from './page.mjs';

const TERMINAL = { columns: 56, rows: 35, width: 466 };
const PAGE = { width: 760, height: 580 };
const SIZE = { width: TERMINAL.width + PAGE.width + 3 * 16, height: PAGE.height + 72 };
/** The palette's last entry marks the pixels that stay as they were. */
const UNCHANGED = 255;
const EXACT_COLORS = 64;
const POINTER_STEPS = 8;

const SCENE = `<style>
  body { display: grid; grid: 56px ${PAGE.height}px / ${TERMINAL.width}px ${PAGE.width}px; gap: 0 16px;
    margin: 0 16px; background: #dfe1e7 }
  p { grid-column: span 2; margin: auto; font: 20px system-ui, sans-serif; color: #17181c }
  pre, div { position: relative; margin: 0; overflow: hidden; border-radius: 10px }
  pre { padding: 10px 14px; font: 13px/16px 'DejaVu Sans Mono', Menlo, monospace;
    background: #17181c; color: #e4e5e9 }
  svg { position: absolute; width: 26px; fill: #17181c; stroke: #fff; stroke-width: 1.2 }
</style><p></p><pre></pre>
<div><img><svg viewBox="0 0 16 20"><path d="M1 1v15l4-3.5 2.6 6 2.6-1.1L7.6 11.5H13z"/></svg></div>`;

/** Fits the terminal and the open page into the scene. */
export async function startFilm(t) {
  const { columns, rows } = TERMINAL;
  await t.terminal.tmux(['resize-window', '-x', String(columns), '-y', String(rows)]);
  await t.page.setViewportSize(PAGE);
  const shots = [];
  let pointer = { x: PAGE.width - 120, y: PAGE.height - 70 };

  /** Takes a frame that lasts `ms`. Without a caption, the previous one stays. */
  async function shoot(ms, caption = shots.at(-1).caption) {
    const page = (await t.page.screenshot()).toString('base64');
    const screen = await t.terminal.tmux(['capture-pane', '-p', '-e']);
    shots.push({ ms, caption, page, terminal: toHtml(screen), pointer });
  }

  return {
    shoot,

    /** Types a prompt word by word, without sending it. */
    async type(text) {
      let typed = '';
      for (const word of text.split(/(?= )/)) {
        typed += word;
        await t.terminal.tmux(['send-keys', '-l', word]);
        await t.terminal.waitFor(typed);
        await shoot(140);
      }
    },

    /** Moves the pointer onto an element of the page. */
    async point(locator) {
      const { x, y, width, height } = await locator.boundingBox();
      const from = pointer;
      for (let step = 1; step <= POINTER_STEPS; step += 1) {
        const eased = 1 - (1 - step / POINTER_STEPS) ** 2;
        const between = (start, end) => Math.round(start + (end - start) * eased);
        pointer = { x: between(from.x, x + width / 3), y: between(from.y, y + height / 2) };
        shots.push({ ...shots.at(-1), ms: 60, pointer });
      }
      await locator.hover();
      await shoot(600);
    },

    async save(file) {
      writeFileSync(file, toGif(await render(shots)));
    },
  };
}

function toHtml(screen) {
  // eslint-disable-next-line no-control-regex -- Anser knows colors, but not hyperlinks
  const withoutLinks = screen.replace(/\u001b\]8;.*?\u001b\\/g, '');
  // Few fonts have these two.
  const text = withoutLinks.replaceAll('⎿', '└').replaceAll('⏸', '‖');
  return Anser.ansiToHtml(Anser.escapeForHtml(text));
}

async function render(shots) {
  const scene = await openWindow();
  await scene.setViewportSize(SIZE);
  await scene.setContent(SCENE);
  const frames = [];
  for (const shot of shots) {
    await scene.evaluate(({ caption, terminal, page, pointer }) => {
      const [p, pre, img, svg] = document.querySelectorAll('p, pre, img, svg');
      p.textContent = caption;
      pre.innerHTML = terminal;
      svg.style = `left: ${pointer.x}px; top: ${pointer.y}px`;
      img.src = `data:image/png;base64,${page}`;
      return img.decode();
    }, shot);
    const pixels = new Uint8Array(PNG.sync.read(await scene.screenshot()).data);
    frames.push({ ms: shot.ms, pixels });
  }
  await scene.close();
  return frames;
}

/** All frames share one palette, and each stores only what has changed. */
export function toGif(frames, { width, height } = SIZE) {
  const stills = frames.filter(({ ms }) => ms >= 1000).map(({ pixels }) => pixels);
  const palette = choosePalette(new Uint8Array(Buffer.concat(stills)));
  // `applyPalette` of gifenc would round white and light gray to the same color.
  const indexes = new Map();
  const toIndex = (color) => {
    if (!indexes.has(color)) indexes.set(color, gifenc.nearestColorIndex(palette, toRgb(color)));
    return indexes.get(color);
  };
  const gif = gifenc.GIFEncoder();
  let previous;
  for (const { ms, pixels } of frames) {
    const colors = new Uint8Array(new Int32Array(pixels.buffer).map(toIndex));
    const changes = colors.map((color, at) => (color === previous?.[at] ? UNCHANGED : color));
    gif.writeFrame(changes, width, height, {
      palette: previous === undefined ? [...palette, [0, 0, 0]] : undefined,
      delay: ms,
      transparent: true,
      transparentIndex: UNCHANGED,
      // Draw the next frame on top of this one.
      dispose: 1,
    });
    previous = colors;
  }
  gif.finish();
  return gif.bytes();
}

/** Surfaces and text keep their exact colors. The rest is for the edges of letters. */
function choosePalette(pixels) {
  const counts = new Map();
  for (const color of new Int32Array(pixels.buffer)) {
    counts.set(color, (counts.get(color) ?? 0) + 1);
  }
  const common = [...counts].sort((a, b) => b[1] - a[1]).slice(0, EXACT_COLORS);
  return [
    ...common.map(([color]) => toRgb(color)),
    ...gifenc.quantize(pixels, UNCHANGED - EXACT_COLORS),
  ];
}

function toRgb(color) {
  return [0, 8, 16].map((shift) => (color >> shift) & 255);
}
