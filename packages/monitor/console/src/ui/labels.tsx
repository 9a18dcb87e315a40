// Labels for projects and agents, using the names and colors that the monitor provides.
import { agentName } from '../data/live.js';
import { findProject } from '../data/projects.js';
import { splitPath, visible } from '../lib/format.js';
import { AgentMark } from './marks.js';

export function projectName(path: string): string {
  return visible(findProject(path)?.name ?? (splitPath(path).base || path));
}

export function ProjectLabel({ path }: { path: string | null }) {
  if (path === null) return null;
  return (
    <span class="project" data-color={findProject(path)?.color} title={visible(path)}>
      <span class="cut">{projectName(path)}</span>
    </span>
  );
}

/** An agent's logo and name. Pass `isDecorative` to show only the logo. */
export function Agent({ agent, isDecorative = false }: { agent: string; isDecorative?: boolean }) {
  const name = agentName(agent);
  const mark = <AgentMark agent={agent} name={name} />;
  if (isDecorative) return mark;
  return (
    <span class="agent-label">
      {mark}
      <span class="cut">{name}</span>
    </span>
  );
}
