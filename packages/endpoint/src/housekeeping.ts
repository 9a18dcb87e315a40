import { coalesced, errorMessage } from '@aepkit/utils';

import { parseTokens, readTokenFile } from './endpoint-access.js';
import type { EndpointDeps, EndpointHub } from './endpoint-hub.js';
import type { HttpListener } from './listen.js';
import { loadTls, type TlsPair } from './tls.js';
import { checkTokenFile, type TokenFile } from './token-file.js';

export interface HousekeepingOptions extends EndpointDeps {
  /** The token file as read at startup. */
  readonly tokenFile: TokenFile | undefined;
  readonly recordTokens: (file: TokenFile) => Promise<void>;
  /** The TLS files as read at startup. */
  readonly tls: TlsPair | undefined;
  /** Returns the server once it's listening. */
  readonly listening: () => HttpListener | undefined;
  readonly hub: EndpointHub;
}

/**
 * Creates the endpoint's once-a-second task, which reloads tokens and TLS files, ends requests
 * whose token was revoked, and measures disk and memory. It resolves with any loading problems, and
 * never rejects.
 *
 * Files are polled rather than watched, because watchers miss a retargeted symlink, which is how
 * certbot and Kubernetes update them.
 */
export function createHousekeeping({
  values,
  tokenFile,
  recordTokens,
  tls,
  access,
  watermarks,
  listening,
  hub,
  log,
}: HousekeepingOptions): () => Promise<readonly string[]> {
  // Copy the token for comparison, since a reload mutates `values`.
  const loaded = { tokenText: tokenFile?.text ?? '', token: values.token, tls };
  let previousProblems: readonly string[] = [];

  async function reloadTokens(): Promise<void> {
    // If the file was deleted, its tokens are revoked.
    const text = await readTokenFile(tokenFile?.path, { mayBeMissing: true });
    if (text === loaded.tokenText && values.token === loaded.token) return;
    const file = tokenFile && (await checkTokenFile(tokenFile.path, text, values));
    access.setTokens(parseTokens(text, values.token));
    loaded.tokenText = text;
    loaded.token = values.token;
    log.info({}, 'loaded the new tokens');
    if (file !== undefined) await recordTokens(file);
  }

  async function reloadTls(): Promise<void> {
    const pair = await loadTls(values['tls-cert'], values['tls-key'], loaded.tls);
    if (pair === undefined || pair === loaded.tls) return;
    listening()?.setTls(pair);
    loaded.tls = pair;
    log.info({}, 'loaded the new TLS files');
  }

  return coalesced(async () => {
    const problems: string[] = [];
    const report = (subject: string) => (error: unknown) =>
      problems.push(
        `cannot load the new ${subject}, so the old ones are still in effect: ${errorMessage(error)}`,
      );
    await reloadTokens().catch(report('tokens'));
    for (const request of listening()?.requests() ?? []) {
      if (access.isRequestRevoked(request)) request.socket.destroy();
    }
    hub.closeRevoked();
    await reloadTls().catch(report('TLS files'));
    await watermarks.measure();
    // Log each problem once, however long it lasts.
    for (const problem of problems) if (!previousProblems.includes(problem)) log.error({}, problem);
    previousProblems = problems;
    return previousProblems;
  });
}
