// The navigation: a sidebar, or a tab bar on phones.
import { openRequests } from '../data/live.js';
import { projects } from '../data/projects.js';
import { team } from '../data/senders.js';
import { useHeld, useHoverOrFocus } from '../lib/hooks.js';
import { withQuery } from '../lib/route.js';
import { classes } from '../lib/utils.js';
import { Limits } from '../shell/limits.js';
import { Logo } from '../shell/logo.js';
import { showOverlay } from '../shell/overlays.js';
import { Key } from '../ui/button.js';
import { Icon } from '../ui/icon.js';
import * as icons from '../ui/icons.js';
import { MOD } from '../ui/keys.js';
import { ProjectLabel } from '../ui/labels.js';
import { type Section, SECTIONS } from './sections.js';

const MAX_PROJECTS = 6;

export function Sidebar({ current }: { current: Section }) {
  const links = SECTIONS.map((section) => (
    <SectionLink key={section.path} section={section} isCurrent={section === current} />
  ));
  return (
    <nav class="sidebar" aria-label="Main">
      <Logo />
      <button class="search" onClick={() => showOverlay('palette')}>
        <Icon svg={icons.search} />
        Search
        <Key>{MOD} K</Key>
      </button>
      {team.value && <team.value.PersonFilter />}
      {links.slice(0, -1)}
      <Projects />
      <Limits />
      {links.at(-1)}
    </nav>
  );
}

function SectionLink({ section, isCurrent }: { section: Section; isCurrent: boolean }) {
  const { path, name, icon } = section;
  const count = path === '/' ? openRequests.value.length : 0;
  return (
    <a
      class={classes('section', path === '/inspect' && 'not-phone')}
      href={`.${path}`}
      aria-current={isCurrent ? 'page' : undefined}
    >
      <Icon svg={icon} />
      {name}
      {count > 0 && (
        <span class="count">
          {count}
          <span class="sr-only"> waiting</span>
        </span>
      )}
    </a>
  );
}

function Projects() {
  const { isHoveredOrFocused, handlers } = useHoverOrFocus();
  const stableProjects = useHeld(projects.value, isHoveredOrFocused);
  const hiddenCount = stableProjects.length - MAX_PROJECTS;
  return (
    <div class="projects" {...handlers}>
      {stableProjects.length > 0 && <h2 class="caption">Projects</h2>}
      {stableProjects.slice(0, MAX_PROJECTS).map(({ path }) => (
        <a key={path} href={withQuery('sessions', { project: path })}>
          <ProjectLabel path={path} />
        </a>
      ))}
      {hiddenCount > 0 && (
        <a class="more" href="sessions?group=project">
          <Icon svg={icons.ellipsis} />
          {hiddenCount} more
        </a>
      )}
    </div>
  );
}
