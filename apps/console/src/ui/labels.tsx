// Projects and agents by their ids, with the names and colours that the collector has for them.
import { agentName } from '../data/live.js';
import { findProject } from '../data/projects.js';
import { splitPath, visible } from './format.js';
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

export function Agent({ agent, isDecorative = false }: { agent: string; isDecorative?: boolean }) {
  return <AgentMark agent={agent} name={agentName(agent)} isDecorative={isDecorative} />;
}
