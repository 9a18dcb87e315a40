import type { Peer } from '@aepkit/binding';
import { defined } from '@aepkit/utils';

import type { ResolvedBindingOptions } from './binding-options.js';
import { decodeMessage } from './decode-message.js';
import type { Fault } from './errors.js';
import type { HelloFrame } from './frame.js';

/** What a peer and the endpoint have agreed on. */
export interface Handshake {
  readonly version: string;
  readonly peer: Omit<Peer, 'send' | 'canSend' | 'probe'>;
}

/** Checks the first message on a connection, which must be a `hello` (AEP-0003 §3.5, §4). */
export function negotiate(
  message: Uint8Array | 'binary',
  supportedVersions: readonly string[],
  limits: Pick<ResolvedBindingOptions, 'maxHelloBytes' | 'maxEventBytes'>,
): Handshake | Fault {
  if (message === 'binary') {
    return { code: 'hello-required', detail: 'the first message must be a hello, not binary data' };
  }
  if (message.length > limits.maxHelloBytes) {
    const detail = `the first message has more than ${limits.maxHelloBytes} bytes`;
    return { code: 'limit-exceeded', detail };
  }

  const decoded = decodeMessage(message, limits);
  if (decoded.type === 'frame' && decoded.frame.type === 'hello') {
    return acceptHello(decoded.frame, supportedVersions);
  }
  if (decoded.type === 'invalid' && decoded.frame === 'hello') {
    return decoded;
  }
  return { code: 'hello-required', detail: 'the first message must be a hello' };
}

function acceptHello(hello: HelloFrame, supportedVersions: readonly string[]): Handshake | Fault {
  const { role, identity = {}, capabilities } = hello;
  const version = selectVersion(hello.versions, supportedVersions);
  if (version === undefined) {
    return { code: 'version-unsupported', detail: 'there is no common version' };
  }
  if (role !== 'consumer' && identity.agent === undefined) {
    return { code: 'invalid-hello', detail: '$.identity.agent: required for emitters' };
  }
  return { version, peer: defined({ role, ...identity, capabilities }) };
}

/** Returns the first offered version that is supported, or `undefined` (AEP-0003 §4). */
export function selectVersion(
  offered: readonly string[],
  supported: readonly string[],
): string | undefined {
  return offered.find((version) => supported.includes(version));
}
