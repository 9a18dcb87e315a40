#!/usr/bin/env node
const [, , command, ...rest] = process.argv;
// `hook --help` is for people, so the full program answers it.
const isHook = command === 'hook' && !rest.includes('--help') && !rest.includes('-h');
const [major, minor] = process.versions.node.split('.').map(Number);
// The hook command runs with whatever Node an agent finds, so it must work on Node 20. The other
// commands need the `engines` of package.json.
const oldest = isHook ? [20, 0] : [22, 16];
if (major < oldest[0] || (major === oldest[0] && minor < oldest[1])) {
  process.stderr.write(
    `aep: needs Node.js ${oldest.join('.')} or later; this is ${process.versions.node}\n`,
  );
  // A hook command exits with 0, because a failed hook could stop the agent.
  process.exit(isHook ? 0 : 2);
}
// This is the same file that installed hooks run, without the rest of the program.
if (isHook) {
  const { default: guard } = await import('../dist/hook-guard.js');
  if (guard.admitHook()) await import('../dist/hook.mjs');
} else if (!process.getBuiltinModule('node:fs').existsSync(`${import.meta.dirname}/../dist`)) {
  process.stderr.write(
    "aep: isn't built. Uninstall it, and install it with --ignore-scripts=false. In a clone, run: npm run build\n",
  );
  process.exitCode = 2;
} else {
  const { createRequire, enableCompileCache } = process.getBuiltinModule('node:module');
  // Not in the default folder: other users can write there, and the cache would remain after an
  // uninstall. Node ignores a read-only folder. npx would see a change, and ask to install again.
  if (!import.meta.dirname.includes('_npx')) {
    enableCompileCache(`${import.meta.dirname}/../node_modules/.cache`);
  }
  // In a clone, npx passes this on from .npmrc. An agent that we start would then install nothing.
  delete process.env.npm_config_package_lock_only;
  const load = createRequire(import.meta.url);
  if (command === '--version') process.stdout.write(`${load('../package.json').version}\n`);
  else load('../dist/main.js');
}
