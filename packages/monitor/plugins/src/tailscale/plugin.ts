import { localUrl } from '@aepkit/access/internal/owner-token';
import { ConfigError } from '@aepkit/config';
import { ROUTES } from '@aepkit/model/api';
import { definePlugin, RouteError } from '@aepkit/plugin';
import { type Finding, ok, warning } from '@aepkit/plugin/doctor';
import { SETTINGS } from '@aepkit/plugin/internal';
import { readState } from '@aepkit/plugin/internal/state-files';
import { delay, serial, systemTimers } from '@aepkit/utils';

import { API } from '../core/index.js';
import { findFreeUrl, isInstalled, isServed, serve, TailscaleError } from './tailscale.js';
import { closeTunnel, TUNNEL } from './tunnel-file.js';

/** An open page loses its stream within a second, and learns why when it reconnects. */
const SIGN_OUT_MS = 3000;

/** Serves the monitor on its owner's tailnet, controlled through `/api/tailscale`. */
export const tailscalePlugin = definePlugin({
  name: 'tailscale',
  needs: { api: API, settings: SETTINGS },
  doctor: ({ data }, { monitor }) => checkTunnel(data, monitor?.url),
  async setup(host, values, { api, settings }) {
    const tunnelState = await host.state.open(TUNNEL);
    const enqueue = serial();
    let publicUrls = values['public-url'];
    let target = '';

    /** Puts `newUrl` first, because links and codes use the first address. */
    async function replaceUrl(oldUrl: string | undefined, newUrl?: string): Promise<void> {
      const others = publicUrls.filter((url) => url !== oldUrl && url !== newUrl);
      const urls = newUrl === undefined ? others : [newUrl, ...others];
      if (urls.join() === publicUrls.join()) return;
      await settings.change({ 'public-url': urls.length === 0 ? null : urls });
    }

    async function close(graceMs = 0): Promise<void> {
      const tunnel = tunnelState.value;
      if (tunnel === undefined) return;
      // Once the setting is gone, the monitor rejects the tunnel even if closing it fails.
      await replaceUrl(tunnel.url);
      await delay(systemTimers, graceMs);
      await closeTunnel(tunnel);
      await tunnelState.save(undefined);
    }

    async function open(): Promise<void> {
      const existingTunnel = tunnelState.value;
      if (existingTunnel?.target === target && (await isServed(existingTunnel))) {
        return replaceUrl(undefined, existingTunnel.url);
      }

      // The old address stays in the setting meanwhile, since removing it would unpair its phones.
      if (existingTunnel !== undefined) await closeTunnel(existingTunnel);
      const tunnel = { url: await findFreeUrl(existingTunnel?.url), target };
      // Change the setting first, so that a key is required before anyone else can connect.
      await replaceUrl(existingTunnel?.url, tunnel.url);
      await tunnelState.save(tunnel);
      try {
        await serve(tunnel);
      } catch (error) {
        // A failed repair keeps the address, and with it the phones.
        if (existingTunnel?.url !== tunnel.url) await close();
        throw error;
      }
    }

    async function getStatus(): Promise<{ installed: boolean; url: string | null }> {
      return { installed: await isInstalled(), url: tunnelState.value?.url ?? null };
    }

    api(ROUTES['GET /api/tailscale'], getStatus);
    api(ROUTES['PUT /api/tailscale'], () => enqueue(open).then(getStatus, rethrowAsRouteError));
    api(ROUTES['DELETE /api/tailscale'], () =>
      enqueue(() => close(SIGN_OUT_MS)).then(getStatus, rethrowAsRouteError),
    );

    return {
      start(url) {
        target = new URL(localUrl(url)).origin;
      },
      reload(newValues) {
        publicUrls = newValues['public-url'];
      },
    };
  },
});

function rethrowAsRouteError(error: unknown): never {
  const isKnown = error instanceof TailscaleError || error instanceof ConfigError;
  throw isKnown ? new RouteError(409, error.code, error.message) : error;
}

async function* checkTunnel(data?: string, monitorUrl?: string): AsyncGenerator<Finding> {
  const tunnel = data === undefined ? undefined : (await readState(data, TUNNEL)).value;
  if (tunnel === undefined || monitorUrl === undefined) return;
  const target = new URL(monitorUrl).origin;
  if (await isServed({ url: tunnel.url, target }).catch(() => false)) {
    yield ok(`Tailscale serves aepkit at ${tunnel.url}`);
    return;
  }
  yield warning(
    `${tunnel.url} no longer leads to this monitor, so your phone cannot reach it`,
    'Run: aep access pair --phone',
  );
}
