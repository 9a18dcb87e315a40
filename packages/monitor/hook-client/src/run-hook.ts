// Entry of `aep hook`. The build bundles it into one file, and installed hooks run a copy of that
// file.
import { runHook } from './hook.js';

// The arguments after `node FILE hook`.
void runHook(process.argv.slice(3));
