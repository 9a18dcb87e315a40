// Apart from the options, so that the public declarations don't depend on the NATS client's.
import { checkInteger, checkLimit, defaultBufferBytes, defined } from '@aepkit/utils';
import { credsAuthenticator, type NodeConnectionOptions } from '@nats-io/transport-node';

import type { NatsLogOptions } from './options.js';

export interface Settings {
  /** The stream's name, which also starts each subject. */
  readonly name: string;
  readonly connection: NodeConnectionOptions;
  readonly replicas: number | undefined;
  readonly retentionMs: number;
  readonly maxBytes: number;
  readonly windowBytes: number;
  readonly buffer: number;
  readonly bufferBytes: number;
  /** A chunk of a replay ends after this much text, in UTF-16 units. */
  readonly pageLength: number;
}

const URL_PATTERN = /^(nats|tls):\/\/(?:([^:@/,]+)@)?([^@/]+)(?:\/([a-z\d-]{1,64})?)?$/i;
const SERVER_PATTERN = /^(?:[\w.-]+|\[[\da-f:.]+\])(?::\d{1,5})?$/i;

/** @throws TypeError or RangeError if an option is invalid. The message never quotes the URL */
export function resolveOptions(options: NatsLogOptions): Settings {
  const { password, credentials, replicas } = options;
  const { servers, user, name, isTls } = parseUrl(options.url);
  const tls = defined({ ...options.tls });
  return {
    name,
    connection: defined({
      servers,
      ...(user === undefined ? { token: password } : { user, pass: password }),
      authenticator:
        credentials === undefined ? undefined : credsAuthenticator(Buffer.from(credentials)),
      tls: isTls || Object.keys(tls).length > 0 ? tls : undefined,
    }),
    replicas: replicas === undefined ? undefined : checkInteger('replicas', replicas, 1, 5),
    retentionMs: checkLimit('retentionMs', options.retentionMs ?? Infinity, 1000),
    maxBytes: checkLimit('maxBytes', options.maxBytes ?? Infinity),
    windowBytes: checkInteger('windowBytes', options.windowBytes ?? 64_000_000, 1),
    buffer: checkLimit('buffer', options.buffer ?? 10_000),
    bufferBytes: checkLimit('bufferBytes', options.bufferBytes ?? defaultBufferBytes()),
    pageLength: options.pageLength ?? 262_144,
  };
}

function parseUrl(url: string) {
  // Other NATS clients repeat the scheme for each server.
  const [scheme = ''] = /^\w+:\/\//.exec(url) ?? [];
  const [, kind = '', user, hosts = '', name = 'aepkit'] =
    URL_PATTERN.exec(url.replaceAll(`,${scheme}`, ',')) ?? [];
  const servers = hosts.split(',');
  if (!servers.every((server) => SERVER_PATTERN.test(server))) {
    throw new TypeError(
      "the URL must look like nats://a:4222,b:4222 or tls://user@a,b/stream, with only letters, digits and hyphens in the stream's name. Pass a password separately, as with --store-password-file",
    );
  }
  return {
    servers,
    user: user === undefined ? undefined : decodeURIComponent(user),
    name,
    isTls: kind.toLowerCase() === 'tls',
  };
}
