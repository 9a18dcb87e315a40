import { localUrl } from '@aepkit/access/owner-token';
import { ROUTES } from '@aepkit/api';
import { ConfigError } from '@aepkit/config';
import { definePlugin, type Finding, RouteError, SETTINGS } from '@aepkit/plugin';
import { readState } from '@aepkit/plugin/state-files';
import { API } from '@aepkit/plugin-core';
import { serial } from '@aepkit/utils';

import { findFreeUrl, isInstalled, isServed, serve, TailscaleError } from './tailscale.js';
import { closeTunnel, TUNNEL } from './tunnel-file.js';

/** Serves the collector on its owner's tailnet, controlled through `/api/tailscale`. */
export const tailscalePlugin = definePlugin({
  name: 'tailscale',
  needs: { api: API, settings: SETTINGS },
  doctor: ({ data }, { collector }) => checkTunnel(data, collector?.url),
  async setup(host, values, { api, settings }) {
    const saved = await host.state.open(TUNNEL);
    const inOrder = serial();
    let publicUrls = values['public-url'];
    let target = '';

    /** Puts `added` first, because links and codes use the first address. */
    async function replaceUrl(removed: string | undefined, added?: string): Promise<void> {
      const others = publicUrls.filter((url) => url !== removed && url !== added);
      const urls = added === undefined ? others : [added, ...others];
      if (urls.join() === publicUrls.join()) return;
      await settings.change({ 'public-url': urls.length === 0 ? null : urls });
    }

    async function close(): Promise<void> {
      const tunnel = saved.value;
      if (tunnel === undefined) return;
      // Once the setting is gone, the collector rejects the tunnel even if closing it fails.
      await replaceUrl(tunnel.url);
      await closeTunnel(tunnel);
      await saved.save(undefined);
    }

    async function open(): Promise<void> {
      const old = saved.value;
      if (old?.target === target && (await isServed(old))) return replaceUrl(undefined, old.url);

      await close();
      const tunnel = { url: await findFreeUrl(), target };
      // Change the setting first, so that a key is required before anyone else can connect.
      await replaceUrl(undefined, tunnel.url);
      await saved.save(tunnel);
      try {
        await serve(tunnel);
      } catch (error) {
        await close();
        throw error;
      }
    }

    async function describe(): Promise<{ installed: boolean; url: string | null }> {
      return { installed: await isInstalled(), url: saved.value?.url ?? null };
    }

    api(ROUTES['GET /api/tailscale'], describe);
    api(ROUTES['PUT /api/tailscale'], () => inOrder(open).then(describe, rethrowAsRouteError));
    api(ROUTES['DELETE /api/tailscale'], () => inOrder(close).then(describe, rethrowAsRouteError));

    return {
      start(url) {
        target = new URL(localUrl(url)).origin;
      },
      reload(changed) {
        publicUrls = changed['public-url'];
      },
    };
  },
});

function rethrowAsRouteError(error: unknown): never {
  const isKnown = error instanceof TailscaleError || error instanceof ConfigError;
  throw isKnown ? new RouteError(409, error.code, error.message) : error;
}

async function* checkTunnel(data?: string, collectorUrl?: string): AsyncGenerator<Finding> {
  const tunnel = data === undefined ? undefined : (await readState(data, TUNNEL)).value;
  if (tunnel === undefined || collectorUrl === undefined) return;
  const target = new URL(collectorUrl).origin;
  if (await isServed({ url: tunnel.url, target }).catch(() => false)) {
    yield { level: 'ok', text: `Tailscale serves aepkit at ${tunnel.url}` };
    return;
  }
  yield {
    level: 'warning',
    text: `${tunnel.url} no longer leads to this collector, so your phone cannot reach it`,
    remedy: 'Run: aep access pair --phone',
  };
}
