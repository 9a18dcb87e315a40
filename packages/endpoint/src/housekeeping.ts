import { coalesced } from '@aepkit/utils';

import { parseTokens, readTokenFile } from './endpoint-access.js';
import type { EndpointDeps, EndpointHub } from './endpoint-hub.js';
import { errorMessage } from './errors.js';
import type { Listening } from './listen.js';
import { loadTls, type TlsPair } from './tls.js';
import { checkTokenFile, type TokenFile } from './token-file.js';

/** Options of {@link createHousekeeping}. */
export interface HousekeepingOptions extends EndpointDeps {
  /** The token file as it was at the start. */
  readonly tokenFile: TokenFile | undefined;
  readonly recordTokens: (file: TokenFile) => Promise<void>;
  /** Content of the TLS files at the start. */
  readonly tls: TlsPair | undefined;
  /** Returns the server, once it listens. */
  readonly listening: () => Listening | undefined;
  readonly hub: EndpointHub;
}

/**
 * Returns the function that an endpoint calls once a second. A call reads tokens and TLS files,
 * ends requests whose token no longer works, and measures disk and memory. It resolves with the
 * reasons why files could not be loaded, and never rejects.
 *
 * Each call compares the content of the files, because file watchers miss a symbolic link that gets
 * a new target, as with certbot and Kubernetes.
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
  // `reload` of the endpoint changes `values` in place, so the token is copied for comparison.
  const loaded = { tokenText: tokenFile?.text ?? '', token: values.token, tls };
  let problems: readonly string[] = [];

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

  // Rounds never overlap. Calls during one round share the next one.
  return coalesced(async () => {
    const found: string[] = [];
    const report = (subject: string) => (error: unknown) =>
      found.push(
        `cannot load the new ${subject}, so the old ones stay in force: ${errorMessage(error)}`,
      );
    await reloadTokens().catch(report('tokens'));
    for (const request of listening()?.requests() ?? []) {
      if (access.isRequestRevoked(request)) request.socket.destroy();
    }
    hub.closeRevoked();
    await reloadTls().catch(report('TLS files'));
    await watermarks.measure();
    // A problem lasts for many rounds, and is logged once.
    for (const problem of found) if (!problems.includes(problem)) log.error({}, problem);
    problems = found;
    return problems;
  });
}
