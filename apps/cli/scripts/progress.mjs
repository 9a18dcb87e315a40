const FRAMES = '⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏';
const FRAME_MS = 100;
const CLEAR_LINE = '\r\x1b[K';

/**
 * Runs `work` and reports it on `stream`. A terminal gets one line with a spinner and a clock. A
 * pipe gets a plain line at the start, and one at the end.
 */
export async function withProgress(stream, label, work) {
  const startedAt = performance.now();
  const elapsed = () => `${Math.round((performance.now() - startedAt) / 1000)} s`;
  const isTerminal = stream.isTTY === true && process.env.TERM !== 'dumb';

  let frame = 0;
  const draw = () => {
    stream.write(`${CLEAR_LINE}${FRAMES[frame++ % FRAMES.length]} ${label} (${elapsed()})`);
  };
  const timer = isTerminal ? setInterval(draw, FRAME_MS) : undefined;
  if (isTerminal) draw();
  else stream.write(`${label}...\n`);

  const finish = (mark, outcome) => {
    clearInterval(timer);
    const line = isTerminal ? `${CLEAR_LINE}${mark} ${label}` : `${label}: ${outcome}`;
    stream.write(`${line} (${elapsed()})\n`);
  };
  try {
    await work();
  } catch (error) {
    finish('✗', 'failed');
    throw error;
  }
  finish('✓', 'done');
}
