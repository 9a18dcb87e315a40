import type { FileReload } from '@aepkit/plugin/internal';
import { coalesced, errorMessage } from '@aepkit/utils';

import type { EndpointDeps, EndpointHub } from './endpoint-hub.js';
import type { HttpListener } from './listen.js';
import { createTokenReloader, type TokenReloadOptions } from './reload-tokens.js';
import { loadTls, type TlsPair } from './tls.js';

const RELOAD_PROBLEMS = {
  tokens: 'cannot load the new tokens, so an old one only works while its line is still there',
  tls: 'cannot load the new TLS files, so the old ones are still in effect',
};

export interface HousekeepingOptions extends EndpointDeps, TokenReloadOptions {
  /** The TLS files as read at startup. */
  readonly tls: TlsPair | undefined;
  /** Returns the server once it's listening. */
  readonly listening: () => HttpListener | undefined;
  readonly hub: EndpointHub;
  /** Set to 1 while the last reload of these files has failed. */
  readonly failedReloads: Record<string, number>;
  /** The files that plugins have added so far. */
  readonly pluginFiles: readonly FileReload[];
}

/**
 * Creates the endpoint's once-a-second task, which reloads tokens, TLS files and plugins' files,
 * ends requests whose token was revoked, and measures disk and memory. It resolves with any loading
 * problems, and never rejects.
 *
 * Files are polled rather than watched, because watchers miss a retargeted symlink, which is how
 * certbot and Kubernetes update them.
 */
export function createHousekeeping(options: HousekeepingOptions): () => Promise<readonly string[]> {
  const { values, access, watermarks, listening, hub, failedReloads, pluginFiles, logger } =
    options;
  const reloadTokens = createTokenReloader(options);
  let { tls } = options;
  let previousProblems: readonly string[] = [];

  async function reloadTls(): Promise<void> {
    const pair = await loadTls(values['tls-cert'], values['tls-key'], tls);
    if (pair === undefined || pair === tls) return;
    listening()?.setTls(pair);
    tls = pair;
    logger.info({}, 'loaded the new TLS files');
  }

  return coalesced(async () => {
    const problems: string[] = [];
    const reload = (files: FileReload) =>
      files.load().then(
        () => {
          failedReloads[files.name] = 0;
        },
        (error: unknown) => {
          failedReloads[files.name] = 1;
          problems.push(`${files.problem}: ${errorMessage(error)}`);
        },
      );
    await reload({ name: 'tokens', problem: RELOAD_PROBLEMS.tokens, load: reloadTokens });
    for (const request of listening()?.requests() ?? []) {
      if (access.isRequestRevoked(request)) request.socket.destroy();
    }
    hub.closeRevoked();
    await reload({ name: 'tls', problem: RELOAD_PROBLEMS.tls, load: reloadTls });
    for (const files of pluginFiles) await reload(files);
    await watermarks.measure();
    // Log each problem once, however long it lasts.
    for (const problem of problems) {
      if (!previousProblems.includes(problem)) logger.error({}, problem);
    }
    previousProblems = problems;
    return previousProblems;
  });
}
