// Entry `@aepkit/testkit/home`: keeps tests and benchmarks away from their contributor's files.
import { mkdtempSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';

/** Variables that lead to a person's folders, agents, monitor, terminal or systemd. */
const PERSONAL =
  /^(?:AEP|XDG|DBUS|GEMINI_CLI)_|_(?:DIR|HOME)$|^(?:APPDATA|LOCALAPPDATA|TMUX|ZDOTDIR)$/;

/** The environment that this process started with. Only for package managers and their caches. */
export const REAL_HOME_ENV: Readonly<NodeJS.ProcessEnv> = { ...process.env };

/**
 * Gives this process and its children an empty home folder.
 *
 * @returns a function that removes the folder
 */
export function useThrowawayHome(): () => void {
  const home = mkdtempSync(join(tmpdir(), 'home-'));
  for (const name of Object.keys(process.env)) {
    if (PERSONAL.test(name)) Reflect.deleteProperty(process.env, name);
  }
  Object.assign(process.env, { HOME: home, USERPROFILE: home, AEPKIT_THROWAWAY_HOME: home });
  // In a worker thread, `process.env` is a copy that `homedir` doesn't read.
  assertThrowawayHome();
  return () => rmSync(home, { recursive: true, force: true, maxRetries: 3 });
}

export function assertThrowawayHome(): void {
  if (homedir() === process.env.AEPKIT_THROWAWAY_HOME) return;
  throw new Error(
    `This test could change your own settings in ${homedir()}. Run vitest from the workspace's ` +
      "root or a package's folder, without --config or --pool, so that it gets a throwaway home.",
  );
}
