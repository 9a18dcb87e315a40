import '../../requests/request.css';

import type { ComponentChildren } from 'preact';

import { type State, StateMark } from '../../ui/marks.js';

/** A picture of Now. Nothing in it can be used. */
export function Sample() {
  return (
    <div class="sample" inert aria-hidden="true">
      <div class="request">
        <SampleRow state="needs-you" title="Fix cart totals that are off by a cent">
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
        <SampleRow state="done" title="Fix broken links in the API guide">
          <b class="good">Done</b> · Tests passed · +7 −2
        </SampleRow>
        <hr />
        <SampleRow state="working" title="Rate-limit the public API">
          Running <code>npm run e2e</code>
        </SampleRow>
      </div>
    </div>
  );
}

function SampleRow(props: { state: State; title: string; children: ComponentChildren }) {
  return (
    <div class="row">
      <StateMark state={props.state} isDecorative />
      <div>
        <p class="title">{props.title}</p>
        <p class="summary">{props.children}</p>
      </div>
    </div>
  );
}
