import '../../requests/request.css';

import type { ComponentChildren } from 'preact';

import { Agent } from '../../ui/labels.js';
import { type State, StateMark } from '../../ui/marks.js';

/** A non-interactive mockup of the Now view. */
export function Sample({ agents }: { agents: readonly string[] }) {
  const [first, second = first, third = first] = agents;
  return (
    <div class="sample" inert aria-hidden="true">
      <p>
        <b>Example</b> <span class="dim">of what you’ll see once your agents are connected</span>
      </p>
      <div class="request">
        <SampleRow agent={first} state="needs-you" title="Fix cart totals that are off by a cent">
          <b class="ask">Wants to run a command</b> in shop
        </SampleRow>
        <div class="stack">
          <pre class="well">git push -u origin fix/rounding</pre>
          <div class="inline">
            <span class="button primary">Allow</span>
            <span class="button secondary">Deny</span>
          </div>
        </div>
      </div>
      <div class="card">
        <SampleRow agent={second} state="done" title="Fix broken links in the API guide">
          <b class="good">Done</b> · Tests passed · +7 −2
        </SampleRow>
        <hr />
        <SampleRow agent={third} state="working" title="Rate-limit the public API">
          Running <code>npm run e2e</code>
        </SampleRow>
      </div>
    </div>
  );
}

interface SampleRowProps {
  readonly agent: string | undefined;
  readonly state: State;
  readonly title: string;
  readonly children: ComponentChildren;
}

function SampleRow(props: SampleRowProps) {
  return (
    <div class="row">
      <StateMark state={props.state} isDecorative />
      <div>
        <p class="title">{props.title}</p>
        <p class="summary">{props.children}</p>
      </div>
      {props.agent !== undefined && <Agent agent={props.agent} />}
    </div>
  );
}
