// A live list of raw Events from all senders, for people who use the protocol directly.
import './events.css';

import { parseFilter } from '@aepkit/attr-match';
import { useId, useState } from 'preact/hooks';

import { aep } from '../../data/aep-command.js';
import { CodeBlock } from '../../markdown/code-block.js';
import { PageHeader } from '../../shell/page.js';
import { readQuery, ROOT, setQuery } from '../../shell/route.js';
import { Button, CopyButton } from '../../ui/button.js';
import { classes, formatSeconds, sentence, visible } from '../../ui/format.js';
import { useHeld, useInUse } from '../../ui/hooks.js';
import { Icon } from '../../ui/icon.js';
import * as icons from '../../ui/icons.js';
import { Await, Empty } from '../../ui/states.js';
import { type Entry, MAX_ENTRIES, useFeed } from './feed.js';

const SEVERE = ['error', 'critical'];

function findProblem(filter: string): string | undefined {
  try {
    if (filter.trim() !== '') parseFilter(filter);
    return undefined;
  } catch (error) {
    return sentence((error as Error).message);
  }
}

function quote(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

export function Events() {
  const id = useId();
  const given = readQuery('filter');
  const [draft, setDraft] = useState(given ?? '');
  const [isPaused, setPaused] = useState(false);
  const filter = given !== undefined && findProblem(given) === undefined ? given : undefined;
  const feed = useFeed(filter, isPaused);
  const { isInUse, handlers } = useInUse();
  const entries = useHeld(feed.data, isInUse) ?? feed.data;

  const problem = findProblem(draft);
  const onInput = (text: string): void => {
    setDraft(text);
    if (findProblem(text) === undefined) setQuery({ filter: text.trim() });
  };
  const tail = `${aep.value} tail ${ROOT}${filter ? ` --filter ${quote(filter)}` : ''}`;
  const curl = `curl -NG ${ROOT}stream${filter ? ` --data-urlencode ${quote(`filter=${filter}`)}` : ''}`;
  const isHeld = entries !== feed.data;
  return (
    <>
      <PageHeader
        title="Events"
        summary={isPaused ? 'Paused' : isHeld && 'New Events appear when you leave the list'}
      >
        <Button icon={isPaused ? icons.play : icons.pause} onClick={() => setPaused(!isPaused)}>
          {isPaused ? 'Resume' : 'Pause'}
        </Button>
      </PageHeader>
      <div class="page-bar events-bar">
        <label class="field">
          <Icon svg={icons.filter} />
          <input
            aria-label="Filter"
            aria-invalid={problem !== undefined}
            aria-describedby={id}
            placeholder='{"type": "tool.*"}'
            spellcheck={false}
            value={draft}
            onInput={({ currentTarget }) => onInput(currentTarget.value)}
          />
        </label>
        <CopyButton icon={icons.copy} text={tail}>
          Copy aep tail
        </CopyButton>
        <CopyButton icon={icons.copy} text={curl}>
          Copy curl
        </CopyButton>
        <p id={id} class="small bad">
          {problem}
        </p>
      </div>
      <div class="scroll">
        <Await what="Events" loaded={feed}>
          {() =>
            entries?.length ? (
              <ol class="events" aria-label="Events" data-list {...handlers}>
                {entries.map((entry) => (
                  <Row key={`${filter} ${entry.key}`} entry={entry} />
                ))}
              </ol>
            ) : (
              <NoEvents isFiltered={filter !== undefined} />
            )
          }
        </Await>
      </div>
    </>
  );
}

function Row({ entry }: { entry: Entry }) {
  const [isOpen, setOpen] = useState(false);
  if ('gap' in entry) {
    return (
      <li class="gap inline dim">
        <Icon svg={icons.warning} />
        {visible(entry.gap)}
      </li>
    );
  }
  const { time, type, agent, session, severity = 'info' } = entry.event;
  return (
    <li>
      <button aria-expanded={isOpen} data-row onClick={() => setOpen(!isOpen)}>
        <time class="dim">{formatSeconds(Date.parse(time))}</time>{' '}
        <code class="cut">{visible(type)}</code> <span class="cut not-phone">{visible(agent)}</span>{' '}
        <code class="cut dim not-phone">{visible(session ?? '')}</code>{' '}
        <span class={classes('small', SEVERE.includes(severity) ? 'bad' : 'dim')}>{severity}</span>
      </button>
      {isOpen && (
        <div class="markdown">
          <CodeBlock code={JSON.stringify(entry.event, null, 2)} info="json" />
        </div>
      )}
    </li>
  );
}

function NoEvents({ isFiltered }: { isFiltered: boolean }) {
  const [time] = useState(() => new Date().toISOString());
  if (isFiltered) {
    return (
      <Empty title="No results">
        None of the latest {MAX_ENTRIES} Events match. New ones that do will appear here.
      </Empty>
    );
  }
  const event = {
    aep: '0.1',
    id: `hello-${Date.parse(time)}`,
    type: 'session.started',
    time,
    source: 'aep://localhost/agent/hello',
    agent: 'hello',
    session: 'hello',
    seq: 0,
  };
  const command = `curl ${ROOT}events \\\n  -H 'AEP-Version: 0.1' -H 'Content-Type: application/json' \\\n  -d ${quote(JSON.stringify(event))}`;
  const example = (
    <div class="markdown first-event">
      <CodeBlock code={command} info="bash" />
    </div>
  );
  return (
    <Empty title="No Events yet" action={example}>
      Send your first one from a terminal.
    </Empty>
  );
}
