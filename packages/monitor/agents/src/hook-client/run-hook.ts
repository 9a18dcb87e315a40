// The entry point of `aep hook`. It's bundled into a single file, which installed hooks run.
import { runHook } from './hook.js';

// The arguments after `node FILE hook`.
void runHook(process.argv.slice(3));
