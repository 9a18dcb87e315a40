#!/usr/bin/env node
import { runCommandLine } from '@aepkit/endpoint';

import { RELAY } from '../dist/index.js';

await runCommandLine(RELAY);
