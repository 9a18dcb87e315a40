#!/usr/bin/env node
const [, , command, ...rest] = process.argv;
// `hook --help` is for people, so the full program answers it.
const isHook = command === 'hook' && !rest.includes('--help') && !rest.includes('-h');
const [major, minor] = process.versions.node.split('.').map(Number);
// A hook runs under whatever Node an agent finds, and needs nothing that Node 20 lacks.
const oldest = isHook ? [20, 0] : [22, 16];
if (major < oldest[0] || (major === oldest[0] && minor < oldest[1])) {
  process.stderr.write(`aep: needs Node.js ${oldest.join('.')} or later; this is ${process.versions.node}\n`);
  // An agent must not stop over its hook.
  process.exit(isHook ? 0 : 2);
}
// Agents wait for a hook command before each tool call, so it loads nothing but itself.
if (isHook) await import('../dist/run-hook.js');
else {
  const { createRequire, enableCompileCache } = process.getBuiltinModule('node:module');
  // Not in the default folder: other users can write there, and it would outlast this package. Node ignores a read-only folder.
  enableCompileCache(`${import.meta.dirname}/../node_modules/.cache`);
  const load = createRequire(import.meta.url);
  if (command === '--version') process.stdout.write(`${load('../package.json').version}\n`);
  else load('../dist/program/main.js');
}
