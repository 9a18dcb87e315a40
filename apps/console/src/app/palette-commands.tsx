// Finds the sessions, pages and actions that match the palette's query.
import type { Session } from '@aepkit/api';
import type { ComponentChildren } from 'preact';

import { newSession, startableAgents } from '../data/launch.js';
import { minute, sessions } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { isSearchable, uniqueSessions } from '../data/pages.js';
import { changePreferences } from '../data/preferences.js';
import { projects } from '../data/projects.js';
import { errorText, isPaired } from '../data/source.js';
import { type LaunchActions, useLaunchActions } from '../launch/session-actions.js';
import { formatWhen, visible } from '../lib/format.js';
import { sessionHref, withQuery } from '../lib/route.js';
import { showOverlay } from '../shell/overlays.js';
import { type RowLabel, settingHref, SETTINGS_TABS } from '../shell/settings-tabs.js';
import { useTerminal } from '../steering/terminal.js';
import { Icon } from '../ui/icon.js';
import * as icons from '../ui/icons.js';
import { ProjectLabel } from '../ui/labels.js';
import { findState, StateMark } from '../ui/marks.js';
import { LineCounts } from '../ui/work.js';
import { SECTIONS } from './sections.js';

const MAX_SESSIONS = 5;
const MAX_PROJECTS = 3;
const MAX_SETTINGS = 4;

export interface Command {
  readonly id: string;
  readonly content: ComponentChildren;
  /** A link to follow, or a function to run. */
  readonly action: string | (() => void);
  /** Keeps the palette open so that it can show the result. */
  readonly staysOpen?: boolean;
}

type Group = readonly [title: string, commands: readonly Command[]];

export function useGroups(text: string) {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  const matches = (name: string): boolean =>
    words.every((word) => name.toLowerCase().includes(word));
  const { found, isLoading, error } = useSessions(text, matches);
  const [best] = text === '' ? [] : found;
  const terminal = useTerminal(best?.sessionId);
  const launchActions = useLaunchActions(best);
  const start = startableAgents.value.length > 0 ? [NEW_SESSION] : [];
  const open = (session: Session): Command => openSession(session, words);
  const asking = [...sessions.value.values()].filter(({ state }) => state === 'asks-you');
  const named = (all: readonly Named[]): Named[] => all.filter(({ name }) => matches(name));
  // Pages with a word that starts with the query rank above sessions.
  const places = named([...GO_TO, ...SETTINGS_PAGES]).filter(({ name }) =>
    ` ${name}`.toLowerCase().includes(` ${words[0] ?? ''}`),
  );

  const recent = found.filter(
    ({ sessionId }) => !asking.some((each) => each.sessionId === sessionId),
  );
  const matchingProjects = projects.value.filter(({ name }) => matches(name));
  const bestActions = best
    ? [...findActions(best, terminal.open), ...launchCommands(launchActions)]
    : [];

  const suggestions: Group[] = [
    ['Needs you', asking.sort((a, b) => a.since - b.since).map(open)],
    ['Recent sessions', recent.slice(0, MAX_SESSIONS).map(open)],
    ['Go to', GO_TO],
    ['Actions', start],
  ];
  const results: Group[] = [
    ['Go to', places],
    ['Sessions', found.slice(0, MAX_SESSIONS).map(open)],
    [`Actions for “${visible(best?.name ?? '')}”`, bestActions],
    ['Projects', matchingProjects.slice(0, MAX_PROJECTS).map(openProject)],
    ['Actions', named([...start, ...ACTIONS])],
    ['Settings', named(SETTINGS).slice(0, MAX_SETTINGS)],
    ['Search', isPaired() ? findSearches(text) : []],
  ];
  const groups = text === '' ? suggestions : results;
  const shown = groups.filter(([, commands]) => commands.length > 0);
  const note = (
    <>
      {error !== undefined && <p>Only current sessions are listed. {errorText(error)}</p>}
      {shown.length === 0 && !isLoading && <p>No results</p>}
      {terminal.feedback}
    </>
  );
  return { groups: shown, isLoading: isLoading && places.length === 0, note };
}

/** Finds sessions by the words in their title, or by their number. */
function useSessions(text: string, matches: (name: string) => boolean) {
  const title = isSearchable(text) && isPaired() ? text : undefined;
  const list = useLoad('GET /api/sessions', { title, limit: 2 * MAX_SESSIONS, pinnedFirst: false });
  const numbered = useNumbered(text);
  const { data: { sessions: listed = [] } = {}, error, isStale } = list;

  // Filter the sessions that we already have until the response arrives.
  const known = [...listed, ...sessions.value.values()].filter(({ name }) => matches(name));
  const titled =
    isStale || title === undefined ? known.sort((a, b) => b.lastAt - a.lastAt) : listed;
  const all = [...(numbered ?? []), ...titled];
  return {
    found: uniqueSessions(all),
    isLoading: error === undefined && (isStale || numbered === undefined),
    error: isStale ? error : undefined,
  };
}

/** Looks up a query like `#12`. Returns at most one session, or undefined while loading. */
function useNumbered(text: string): readonly Session[] | undefined {
  const number = Number(/^#?([1-9]\d{0,8})$/.exec(text)?.[1]);
  const list = useLoad('GET /api/sessions', number ? { sessionId: [number] } : undefined);
  if (!number || list.error !== undefined) return [];
  return list.isStale ? undefined : list.data?.sessions;
}

type Named = Command & { readonly name: string };

function command(
  icon: string,
  name: string,
  action: Command['action'],
  detail?: ComponentChildren,
): Named {
  const content = (
    <>
      <Icon svg={icon} />
      <span class="cut">{name}</span>{' '}
      {detail !== undefined && <span class="end number small">{detail}</span>}
    </>
  );
  return { id: name, name, action, content };
}

const GO_TO = SECTIONS.map(({ icon, name, path }) => command(icon, name, `.${path}`));
const SETTINGS_PAGES = SETTINGS_TABS.map(({ id, name }) =>
  command(icons.settings, `Settings: ${name}`, `settings?tab=${id}`),
);
const SETTINGS = SETTINGS_TABS.flatMap(({ name: tab, rows }) =>
  Object.entries<string>(rows).map(([label, synonyms]) => ({
    ...command(icons.settings, label, settingHref(label as RowLabel), tab),
    name: `${label} ${synonyms}`,
  })),
);
const NEW_SESSION = command(icons.plus, 'New session', newSession);
const ACTIONS = [
  ...(['light', 'dark', 'system'] as const).map((theme) =>
    command(icons.theme, `Use the ${theme} theme`, () => changePreferences({ theme })),
  ),
  command(icons.keyboard, 'Keyboard shortcuts', () => showOverlay('keys')),
];

function highlight(text: string, words: readonly string[]): ComponentChildren {
  if (words.length === 0) return visible(text);
  const escaped = words.map((word) => word.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  const parts = text.split(new RegExp(`(${escaped.join('|')})`, 'i')).map(visible);
  return parts.map((part, index) => (index % 2 === 1 ? <b>{part}</b> : part));
}

function openSession(session: Session, words: readonly string[]): Command {
  const content = (
    <>
      <StateMark state={findState(session)} />
      <span class="cut">{highlight(session.name, words)}</span>{' '}
      <span class="end inline dim where">
        <ProjectLabel path={session.project} />
      </span>{' '}
      <time class="dim">{formatWhen(session.lastAt, minute.value)}</time>
    </>
  );
  const href = sessionHref(session.sessionId);
  return { id: href, content, action: href };
}

function openProject({ path }: { path: string }): Command {
  return {
    id: `project ${path}`,
    content: <ProjectLabel path={path} />,
    action: withQuery('sessions', { project: path }),
  };
}

function findActions(session: Session, openTerminal: (() => void) | undefined): Command[] {
  const { sessionId, state, changedFiles } = session;
  const toTab = (tab: string): string => sessionHref(sessionId, { tab });
  return [
    state === 'asks-you' && command(icons.inbox, 'Answer request', toTab('conversation')),
    changedFiles > 0 &&
      command(icons.fileDiff, 'View changes', toTab('changes'), <LineCounts {...session} />),
    openTerminal !== undefined && {
      ...command(icons.terminal, 'Open terminal', openTerminal),
      staysOpen: true,
    },
  ].filter((each) => each !== false);
}

function launchCommands({ resume, handOff }: LaunchActions): Command[] {
  return [
    resume && command(icons.play, 'Resume', resume),
    handOff && command(icons.arrowRight, 'Continue in another agent…', handOff),
  ].filter((each) => each !== undefined);
}

function findSearches(text: string): Command[] {
  const everywhere = command(
    icons.textSearch,
    `Search all conversations for “${visible(text)}”`,
    withQuery('sessions', { q: text }),
  );
  if (!/^\S*[./]\S+$/.test(text)) return [everywhere];
  return [
    everywhere,
    command(
      icons.file,
      `Sessions that changed ${visible(text)}`,
      withQuery('sessions', { changed: text }),
    ),
  ];
}
