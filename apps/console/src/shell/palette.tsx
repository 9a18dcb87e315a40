// The command palette. It can open a request, but never answers one.
import './palette.css';

import type { Session } from '@aepkit/api';
import type { ComponentChildren } from 'preact';
import { useId, useState } from 'preact/hooks';

import { minute, sessions } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { changePreferences } from '../data/preferences.js';
import { projects } from '../data/projects.js';
import { isPaired } from '../data/source.js';
import { Key } from '../ui/button.js';
import { Modal } from '../ui/dialog.js';
import { formatWhen, visible, withQuery } from '../ui/format.js';
import { Icon } from '../ui/icon.js';
import * as icons from '../ui/icons.js';
import { ProjectLabel } from '../ui/labels.js';
import { findState, StateMark } from '../ui/marks.js';
import { LineCounts } from '../ui/work.js';
import { SETTINGS_TABS } from '../views/settings/tabs.js';
import { showOverlay } from './overlays.js';
import { go, sessionHref } from './route.js';
import { SECTIONS } from './sections.js';

const MAX_SESSIONS = 5;
const MAX_PROJECTS = 3;

interface Command {
  readonly content: ComponentChildren;
  /** A link to follow, or a function to run. */
  readonly action: string | (() => void);
}

export function Palette({ onClose }: { onClose: () => void }) {
  const id = useId();
  const [text, setText] = useState('');
  const [chosen, setChosen] = useState(0);
  const { groups, isLoading } = useGroups(text.trim());
  const commands = groups.flatMap(([, members]) => members);
  const index = Math.min(chosen, commands.length - 1);

  const run = ({ action }: Command): void => {
    onClose();
    if (typeof action === 'string') go(action);
    else action();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const command = commands[index];
    if (event.key === 'ArrowDown') setChosen((index + 1) % commands.length);
    else if (event.key === 'ArrowUp') setChosen((index || commands.length) - 1);
    else if (event.key === 'Enter' && command && !event.isComposing) run(command);
    else return;
    event.preventDefault();
  };

  return (
    <Modal label="Command palette" class="palette" onClose={onClose}>
      <header>
        <Icon svg={icons.search} class="dim" />
        <input
          autofocus
          role="combobox"
          aria-label="Search or jump to"
          aria-expanded
          aria-controls={id}
          aria-activedescendant={index < 0 ? undefined : `${id}-${index}`}
          placeholder="Search sessions, projects and actions…"
          autoComplete="off"
          value={text}
          onInput={({ currentTarget }) => {
            setText(currentTarget.value);
            setChosen(0);
          }}
          onKeyDown={onKeyDown}
        />
      </header>
      <div id={id} role="listbox" aria-label="Results" aria-busy={isLoading} tabIndex={0}>
        {groups.map(([title, members]) => (
          <div key={title} role="group" aria-label={title}>
            <p class="caption" aria-hidden="true">
              <span class="cut">{title}</span>
            </p>
            {members.map((command) => {
              const position = commands.indexOf(command);
              return (
                <div
                  key={position}
                  id={`${id}-${position}`}
                  ref={position === index ? reveal : null}
                  class="item"
                  role="option"
                  aria-selected={position === index}
                  onPointerMove={() => setChosen(position)}
                  onClick={() => run(command)}
                >
                  {command.content}
                </div>
              );
            })}
          </div>
        ))}
      </div>
      <footer class="small dim not-phone">
        <Key>↑</Key> <Key>↓</Key> Move <Key>↵</Key> Open <span class="end" /> <Key>Esc</Key> Close
      </footer>
    </Modal>
  );
}

function reveal(element: Element | null): void {
  element?.scrollIntoView({ block: 'nearest' });
}

function useGroups(text: string) {
  const words = text.toLowerCase().split(/\s+/);
  const matches = (name: string): boolean =>
    words.every((word) => name.toLowerCase().includes(word));
  const title = text === '' || !isPaired() ? undefined : text;
  const list = useLoad('GET /api/sessions', { title, limit: 2 * MAX_SESSIONS, pinnedFirst: false });
  const asking = [...sessions.value.values()].filter(({ state }) => state === 'asks-you');
  // While a request is in flight, the previous results are narrowed down, so Enter never opens a
  // session that doesn't match.
  const found = (list.data?.sessions ?? []).filter(
    ({ name }) => (title && !list.isStale) || matches(name),
  );

  const groups: (readonly [title: string, commands: readonly Command[]])[] =
    text === ''
      ? [
          ['Needs you', asking.sort((a, b) => a.since - b.since).map(openSession)],
          [
            'Recent sessions',
            found
              .filter(({ state }) => state !== 'asks-you')
              .slice(0, MAX_SESSIONS)
              .map(openSession),
          ],
          ['Go to', GO_TO],
        ]
      : [
          ['Go to', [...GO_TO, ...SETTINGS].filter(({ name }) => matches(name))],
          ['Sessions', found.slice(0, MAX_SESSIONS).map(openSession)],
          [`Actions for “${visible(found[0]?.name ?? '')}”`, found[0] ? findActions(found[0]) : []],
          [
            'Projects',
            projects.value
              .filter(({ name }) => matches(name))
              .slice(0, MAX_PROJECTS)
              .map(openProject),
          ],
          ['Actions', ACTIONS.filter(({ name }) => matches(name))],
          ['Search', isPaired() ? findSearches(text) : []],
        ];
  return { groups: groups.filter(([, commands]) => commands.length > 0), isLoading: list.isStale };
}

function command(
  icon: string,
  name: string,
  action: Command['action'],
  detail?: ComponentChildren,
) {
  const content = (
    <>
      <Icon svg={icon} />
      <span class="cut">{name}</span>{' '}
      {detail !== undefined && <span class="end number small">{detail}</span>}
    </>
  );
  return { name, action, content };
}

const GO_TO = SECTIONS.map(({ icon, name, path, key }) =>
  command(icon, name, `.${path}`, <Key>{key}</Key>),
);
const SETTINGS = SETTINGS_TABS.map(({ id, name }) =>
  command(icons.settings, `Settings: ${name}`, `settings?tab=${id}`),
);
const ACTIONS = [
  ...(['light', 'dark', 'system'] as const).map((theme) =>
    command(icons.theme, `Use the ${theme} theme`, () => changePreferences({ theme })),
  ),
  command(icons.download, 'Import history', 'settings?tab=privacy'),
  command(icons.keyboard, 'Keyboard shortcuts', () => showOverlay('keys'), <Key>?</Key>),
];

function openSession(session: Session): Command {
  const content = (
    <>
      <StateMark state={findState(session)} />
      <span class="cut">{visible(session.name)}</span>{' '}
      <span class="end inline dim where">
        <ProjectLabel path={session.project} />
      </span>{' '}
      <time class="dim">{formatWhen(session.lastAt, minute.value)}</time>
    </>
  );
  return { content, action: sessionHref(session.sessionId) };
}

function openProject({ path }: { path: string }): Command {
  return {
    content: <ProjectLabel path={path} />,
    action: withQuery('sessions', { project: path }),
  };
}

function findActions(session: Session): Command[] {
  const { sessionId, state, changedFiles } = session;
  const toTab = (tab: string): string => sessionHref(sessionId, { tab });
  return [
    state === 'asks-you' && command(icons.inbox, 'Review request', toTab('conversation')),
    !!changedFiles &&
      command(icons.fileDiff, 'View changes', toTab('changes'), <LineCounts {...session} />),
  ].filter((each) => each !== false);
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
