// Entry `@aepkit/agents/installation/programs`: the one way to start another program.
export { ProgramError } from '../errors.js';
export {
  explainIgnoredProgram,
  findIgnoredProgram,
  findProgram,
  IGNORED_PROGRAM_REMEDY,
} from './find.js';
export { runProgram, startProgram } from './start.js';
export { checkPath, cleanPath, type Environment } from './trust.js';
