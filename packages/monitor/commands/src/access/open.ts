import { URL_FLAG } from '@aepkit/commands';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { createPageAddress } from './pair.js';

/** `aep open`. */
export function openCommand(context: MonitorContext) {
  return new Command('open')
    .description('Open aepkit in your browser, and print its address.')
    .option(...URL_FLAG)
    .addHelpText('after', '\nTo sign in another browser or your phone, run: aep access pair')
    .action(async (flags) => {
      const address = await createPageAddress(context, flags);
      await context.print(address);
      await context.app.openBrowser(address);
    });
}
