import { Access, parseTokenFile, singleToken, type TokenEntry } from '@aepkit/access';
import type { EndpointValues } from '@aepkit/config';
import { readPrivateFile } from '@aepkit/spool/files';

import { EndpointError, reason } from './errors.js';
import { createOwnerToken } from './owner-token.js';

/** Who may use an endpoint. */
export interface EndpointAccess {
  readonly access: Access;
  /** Key with all rights, that of the owner included. */
  readonly ownerToken: string | undefined;
  /** Whether there are tokens. Without authentication, no command is routed (AEP-0004 §4.1). */
  readonly authenticates: boolean;
}

/** Options of {@link endpointAccess}. */
export interface EndpointAccessOptions {
  readonly values: EndpointValues;
  /** Whether the server itself uses TLS. */
  readonly tls: boolean;
  /** Whether to create a key for the owner. */
  readonly owner: boolean;
}

/**
 * Creates the access rules of an endpoint from its settings.
 *
 * @throws EndpointError `token-file-unusable`; AccessConfigError.
 */
export async function endpointAccess({ values, tls, owner }: EndpointAccessOptions): Promise<EndpointAccess> {
  const tokens = await loadTokens(values);
  const ownerToken = owner ? createOwnerToken() : undefined;
  const access = new Access({
    host: values.host,
    // Error messages name the port, and 0 is none.
    ...(values.port === 0 ? {} : { port: values.port }),
    tokens,
    ownerKey: ownerToken,
    ...(values['local-read'] === 'off' ? { anonymous: tokens.length > 0 ? [] : ['emit'] } : {}),
    anonymousCeiling: values['local-read'] === 'full' ? 'full' : 'metadata',
    tls,
    tlsTerminatedByProxy: values['tls-proxy'],
    publicUrls: values['public-url'],
    allowedOrigins: values['allowed-origin'],
    queryTokens: values['query-tokens'],
    publicDiscovery: !values['private-discovery'],
  });
  return { access, ownerToken, authenticates: tokens.length > 0 || ownerToken !== undefined };
}

/**
 * Returns the configured access tokens.
 *
 * @throws EndpointError `token-file-unusable`; AccessConfigError for a token that is too short or given twice.
 */
export async function loadTokens({ token, 'token-file': file }: Pick<EndpointValues, 'token' | 'token-file'>): Promise<readonly TokenEntry[]> {
  const entries = file === undefined ? [] : parseTokenFile(await readTokenFile(file));
  return token === undefined ? entries : [...entries, singleToken(token)];
}

/** Reads a file of tokens. @throws EndpointError `token-file-unusable`. */
export async function readTokenFile(file: string): Promise<string> {
  try {
    return await readPrivateFile(file);
  } catch (error) {
    throw new EndpointError('token-file-unusable', `cannot use the token file: ${reason(error)}`, { cause: error });
  }
}
