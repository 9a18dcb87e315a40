// A collector writes its key for hooks into the home folder. Tests must not use yours.
import { tempDir } from '@aepkit/testkit';
import { afterAll } from 'vitest';

const home = await tempDir();
process.env.HOME = home.path;
process.env.USERPROFILE = home.path;
afterAll(() => home.remove());
