import { readdirSync } from 'node:fs';

/** One package for each agent. */
const ADAPTERS = readdirSync(new URL('../../packages/adapters', import.meta.url)).map((name) => `adapter-${name}`);

/**
 * The packages from the bottom up: a package may import those above its own line in this list, never below, and never
 * one of its own line. `pure` packages reach no Node built-in, and import
 * only pure packages and the `pureEntries` of others.
 */
export const LAYERS = [
  { pure: true, packages: ['envelope'] },
  { pure: true, packages: ['taxonomy', 'activity', 'prices', 'attr-match', 'redaction', 'replay-buffer', 'resume', 'weida-codec', 'subscription-model'] },
  { packages: ['access', 'config', 'spool', 'weida'] },
  { packages: ['hub'] },
  { packages: ['control'] },
  { packages: ['history'] },
  { packages: ['history-postgres'] },
  { packages: ['binding-jsonl', 'binding-http', 'binding-sse', 'binding-ws'] },
  { packages: ['emitter'], pureEntries: ['emitter/hooks'] },
  { pure: true, packages: ADAPTERS },
  { packages: ['agents'] },
  { packages: ['endpoint'] },
];

/** Packages that our bindings may use: the same as for a third-party binding (CONTRIBUTING, "A new binding"). */
const BINDING_IMPORTS = ['envelope', 'access', 'spool', 'hub', 'resume'];

/** Apps by what they may import of each other. */
export const APPS = { console: [], collector: ['console'], relay: [], cli: ['console', 'collector', 'relay'] };

/** Returns whether the sources of a package or app may import a module, such as `@aepkit/hub` or `node:fs`. */
export function mayImport(name, specifier) {
  const level = LAYERS.findIndex(({ packages }) => packages.includes(name));
  const isPure = LAYERS[level]?.pure === true;
  if (!specifier.startsWith('@aepkit/')) return !(isPure && specifier.startsWith('node:'));
  const layers = name in APPS ? LAYERS : LAYERS.slice(0, Math.max(0, level));
  const above = layers.flatMap((layer) => (isPure && !layer.pure ? (layer.pureEntries ?? []) : layer.packages));
  const allowed = name.startsWith('binding-') ? BINDING_IMPORTS : [...above, ...(APPS[name] ?? [])];
  return allowed.some((each) => `${specifier}/`.startsWith(`@aepkit/${each}/`));
}
