import { tryParseJson } from '@aepkit/utils';

const MAX_HOOK_BYTES = 67_108_864;
/** How long an agent may take to write its whole call. */
const MAX_INPUT_MS = 10_000;
/** The idle timeout while the call is incomplete. */
const IDLE_TIMEOUT_MS = 1000;
/** The idle timeout after a complete call, since some agents never close the pipe. */
const FINAL_IDLE_TIMEOUT_MS = 50;

/**
 * Reads a hook call. Input beyond the size limit is drained and discarded, because the agent might
 * report a broken pipe as a broken hook.
 */
export async function readInput(input: NodeJS.ReadStream): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  let idleTimer: NodeJS.Timeout | undefined;

  function resetIdleTimer(ms: number, callback: () => void): void {
    clearTimeout(idleTimer);
    idleTimer = setTimeout(callback, ms);
  }

  await new Promise<void>((finish) => {
    function finishIfComplete(): void {
      if (isJson(Buffer.concat(chunks))) finish();
      else resetIdleTimer(IDLE_TIMEOUT_MS, finish);
    }

    resetIdleTimer(IDLE_TIMEOUT_MS, finish);
    setTimeout(finish, MAX_INPUT_MS).unref();
    input.on('data', (chunk: Buffer) => {
      if (size < MAX_HOOK_BYTES) chunks.push(chunk);
      size += chunk.length;
      resetIdleTimer(FINAL_IDLE_TIMEOUT_MS, finishIfComplete);
    });
    input.on('error', finish).on('end', finish);
  });

  clearTimeout(idleTimer);
  // An open pipe would keep this process running.
  input.destroy();
  return Buffer.concat(chunks);
}

function isJson(bytes: Buffer): boolean {
  return tryParseJson(bytes.toString()) !== undefined;
}
