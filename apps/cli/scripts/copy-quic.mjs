// Copies the QUIC module to where the bundle looks for it. It isn't part of the normal build, so
// this runs after `npm run build:quic`.
import { cpSync, rmSync } from 'node:fs';

const target = new URL('../wasm/', import.meta.url);
rmSync(target, { recursive: true, force: true });
cpSync(new URL('../../../packages/quic/wasm/', import.meta.url), target, { recursive: true });
