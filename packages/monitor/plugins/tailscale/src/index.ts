export { tailscalePlugin as default, tailscalePlugin } from './plugin.js';
export { TailscaleError } from './tailscale.js';
export { closeTunnel } from './tunnel-file.js';
