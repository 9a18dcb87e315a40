// Entry `@aepkit/testkit/home-guard`: fails a test file that would run in a real home folder. It
// acts on import, so it needs no configuration, and comes before the file's own code.
import { assertThrowawayHome } from './home.js';

// Benchmarks and the programs that tests start use the testkit too.
if ('__vitest_worker__' in globalThis) assertThrowawayHome();
