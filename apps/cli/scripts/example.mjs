// `npm run example`: installs and builds whatever is out of date, and starts the support chat.
// This file and its imports must run on Node 20, without any dependency.
import { install, quickBuild, runInForeground } from './prepare.mjs';

try {
  await install();
  await quickBuild();
  runInForeground(['server.js'], 'docs/examples/support-chat');
} catch (error) {
  console.error(`\n${error.message.trim()}\n`);
  console.error("The example couldn't start. Fix the error above, then try again.");
  process.exitCode = 1;
}
