// `aep` may run outside the agent's sandbox and file rules. It therefore must not open a file or
// socket on the agent's behalf, or send the user's token to a server that the agent picked.
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { unescape } from 'node:querystring';

import { isInWorkspace, isUserOnlyPath, type MonitorContext } from '@aepkit/monitor-commands';
import { ignoreErrors } from '@aepkit/utils';
import { realPath } from '@aepkit/utils/files';
import { isLoopback } from '@aepkit/utils/http';

import type { ArgumentKind } from './allowlist.js';

const HTTP = /^https?:\/\//i;
const WEIDA = /^weida(?:\+\w+)?:\/\//i;

/** Returns why an agent can't pass this argument, phrased to follow "only a person may". */
export function checkArgument(
  context: MonitorContext,
  kind: ArgumentKind,
  value: string,
): string | undefined {
  switch (kind) {
    case 'text':
      return undefined;
    case 'file':
      return value === '-' ? undefined : checkPath(context, value);
    case 'socket':
      return checkSocket(context, value);
    case 'url':
      // The URL parser also accepts forms such as `http:host`.
      return HTTP.test(URL.parse(value)?.href ?? '')
        ? checkUrl(context, value)
        : checkSocket(context, value);
    case 'log':
      if (HTTP.test(value) || WEIDA.test(value)) return checkArgument(context, 'url', value);
      return checkArgument(context, 'file', value) ?? checkLinks(context, value);
  }
}

/** Like {@link checkArgument}, for the monitor that a history command would query. */
export async function checkMonitorUrl(
  context: MonitorContext,
  url: string | undefined = context.getEnv('AEP_URL'),
): Promise<string | undefined> {
  const problem = 'read a monitor other than the local one, as with --url or AEP_URL';
  const owner = await context.local.findOwner(url);
  if (owner === undefined) return url === undefined ? undefined : problem;
  // If the agent controls the data folder, it can put any address there.
  const isLocal =
    isLoopback(URL.parse(owner.url)?.hostname ?? '') ||
    isUserOnlyPath(context, context.settings().data);
  return isLocal ? undefined : problem;
}

/** `aep tail` follows the links in a folder of logs. */
function checkLinks(
  context: MonitorContext,
  path: string,
  visited = new Set<string>(),
): string | undefined {
  const folder = realPath(resolve(context.findCwd() ?? '/', path));
  if (visited.has(folder)) return undefined;
  visited.add(folder);
  for (const entry of ignoreErrors(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
    if (entry.isFile()) continue;
    const child = join(folder, entry.name);
    const problem =
      (entry.isSymbolicLink() ? checkPath(context, child) : undefined) ??
      checkLinks(context, child, visited);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function checkPath(context: MonitorContext, path: string): string | undefined {
  return isInWorkspace(context, path) ? undefined : 'use a file outside this project';
}

/** A Unix socket authenticates by user id, so the server's would grant the agent full access. */
function checkSocket(context: MonitorContext, address: string): string | undefined {
  if (address.startsWith('weida://')) return undefined;
  // Decode it exactly as weida does, or we'd check a different file from the one that it opens.
  const encoded = /^weida\+unix:\/\/([^/]+)/.exec(address)?.[1];
  if (encoded === undefined && WEIDA.test(address)) return 'use this kind of weida address';
  return checkPath(context, encoded === undefined ? address : unescape(encoded));
}

function checkUrl(context: MonitorContext, url: string): string | undefined {
  const origin = (text = ''): string | undefined => URL.parse(text)?.origin;
  const hasToken = context.getEnv('AEP_TOKEN') !== undefined;
  return hasToken && origin(url) !== origin(context.getEnv('AEP_URL'))
    ? 'send AEP_TOKEN anywhere but AEP_URL'
    : undefined;
}
