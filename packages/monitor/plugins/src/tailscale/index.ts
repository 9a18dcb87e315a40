export { tailscalePlugin as default, tailscalePlugin } from './plugin.js';
export { TailscaleError } from './tailscale.js';
export { removeTunnel } from './tunnel-file.js';
