// Reads Git repositories directly. Agents can write to them, so every file is treated as hostile,
// and we never run `git`, which would start whatever programs the repository configures.
export { readBranch } from './branch.js';
export {
  findProject,
  findWorktreeSync,
  type FoundProject,
  listWorktrees,
  readRemotes,
} from './project.js';
