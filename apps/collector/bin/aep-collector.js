#!/usr/bin/env node
import { runCommandLine } from '@aepkit/endpoint';

import { COLLECTOR } from '../dist/index.js';

await runCommandLine(COLLECTOR);
