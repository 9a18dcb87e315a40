// All that differs between the agents: version, settings, tools, and the words on their screens.
//
// An agent has:
//   name             its name in scenarios
//   aepName          its name in `aep agents connect`
//   package, version what is installed from npm
//   programFolder    optional: folder of its program in the package, if npm does not link that
//   program          matches the file of its process
//   hooksFile        where the hooks of the user are, below HOME
//   loadsPlugin      optional: whether aepkit is a plugin in it, so that no hook starts a process
//   flagsForAnswers  flags of `aep agents connect` that let aepkit answer its prompts
//   configure        writes settings that answer the questions of a first start. Returns variables
//   command          returns its command line
//   run, runAsking   return the call of a shell command that needs no permission, or needs it
//   delegate         optional: returns the call that starts a subagent
//   screen           patterns for what its terminal shows
//   keys             `yes` and `no` return the key for the open dialog. `interrupt` is Esc.
//                    `confirmNo` is optional, for a second dialog after "No"
//   goesOnAfterNo    optional: whether the turn continues after "No"
//   greet            optional: answers the questions of a first start in the terminal
//   addHook          adds a hook of the user, if it has no `hooksFile`
//   addRecorder      for `--trace`, if it has plugins in place of `hooksFile`
//   quit             the command that ends it
//   oneShot          its command line for one prompt. An agent without `screen` only runs that way
import { claude } from './claude.mjs';
import { codex, olderModelCodex, sharedCodex } from './codex.mjs';
import { gemini } from './gemini.mjs';
import { kilo } from './kilo.mjs';
import { kimi } from './kimi.mjs';
import { opencode, opencode2 } from './opencode.mjs';
import { pi } from './pi.mjs';
import { qwen } from './qwen.mjs';

/** The agents that scenarios can name. */
export const AGENTS = [
  claude,
  codex,
  sharedCodex,
  olderModelCodex,
  opencode,
  opencode2,
  kilo,
  kimi,
  gemini,
  qwen,
  pi,
];
