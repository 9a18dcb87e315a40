#!/usr/bin/env node
import { runCommandLine } from '@aepkit/endpoint';

import { RELAY } from '../dist/relay.js';

await runCommandLine(RELAY);
