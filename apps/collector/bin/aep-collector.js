#!/usr/bin/env node
import { runCommandLine } from '@aepkit/endpoint';

import { COLLECTOR } from '../dist/collector.js';

await runCommandLine(COLLECTOR);
