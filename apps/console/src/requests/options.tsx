// Allow, Deny and the other options of a request. An agent can send any payload, so nothing in it
// is trusted.
import { ACCEPT_EDITS, ALWAYS_ALLOW, formatRule, type Rule } from '@aepkit/preview';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';

import { agentName } from '../data/live.js';
import { takeFocus, withValues } from '../ui/action.js';
import { Button } from '../ui/button.js';
import { visible } from '../ui/format.js';
import { MarkedText } from '../ui/marked-text.js';
import { Actions, Primary, useCard } from './actions.js';
import type { Item } from './fields.js';

const CALL_WORDS = {
  note: 'Deny with a note',
  send: 'Deny',
  placeholder: 'Tell the agent why, or what to do instead',
};
const PLAN_WORDS = {
  note: 'Request changes',
  send: 'Send',
  placeholder: 'Tell the agent what to change',
};

/** A choice that takes a second click. */
type Step = 'note' | 'rule';

interface OptionsProps {
  /** The options that may be chosen now. */
  readonly options: readonly Item[];
  readonly isPlan: boolean;
  /** The rule behind "Always allow…", if it may be offered. */
  readonly rule: Rule | undefined;
  /** The primary button while part of the input is folded away. */
  readonly more: { readonly label: string; readonly show: () => void } | undefined;
  /** Buttons that come first. */
  readonly children?: ComponentChildren;
}

export function Options(props: OptionsProps) {
  const { options, isPlan, rule, more } = props;
  const { decide } = useCard();
  const [step, setStep] = useState<Step>();
  const words = isPlan ? PLAN_WORDS : CALL_WORDS;
  const back = (
    <Button variant="ghost" onClick={() => setStep(undefined)}>
      Back
    </Button>
  );
  const isRuleStep = step === 'rule' && rule !== undefined;

  const denyWithNote = withValues((values) => {
    const text = values.get('note');
    if (text !== null) decide({ option: 'deny', text: text === '' ? undefined : text });
  });
  const labels = [more?.label, ...options.map(({ id }) => id), rule && ALWAYS_ALLOW];

  return (
    <form class="stack" onSubmit={denyWithNote}>
      {isRuleStep && <RuleText {...rule} />}
      {step === 'note' && (
        <input
          ref={takeFocus}
          class="field"
          name="note"
          autoComplete="off"
          aria-label="Note for the agent"
          placeholder={words.placeholder}
        />
      )}
      <Actions step={[step, ...labels].join()}>
        {step === 'note' && <Primary>{words.send}</Primary>}
        {isRuleStep && (
          <Button onClick={() => decide({ option: ALWAYS_ALLOW })}>Save rule and allow</Button>
        )}
        {step === 'note' || isRuleStep ? back : <Choices {...props} onStep={setStep} />}
      </Actions>
    </form>
  );
}

function Choices(props: OptionsProps & { onStep: (step: Step) => void }) {
  const { options, isPlan, rule, more, children, onStep } = props;
  const { decide } = useCard();
  const words = isPlan ? PLAN_WORDS : CALL_WORDS;
  // This button says all of its rule, so it needs no second step.
  const acceptsEdits = isPlan && rule && formatRule(rule) === formatRule(ACCEPT_EDITS);
  return (
    <>
      {children}
      {more && <Primary onClick={more.show}>{more.label}</Primary>}
      {options.map(({ id, label }) => {
        const choose = (): void => decide({ option: id });
        if (id === 'allow') {
          return (
            <Primary key={id} onClick={choose}>
              {isPlan ? 'Approve' : visible(label)}
            </Primary>
          );
        }
        // At the capture level `metadata`, the label is the id.
        return id === 'deny' && isPlan ? null : (
          <Button key={id} data-option={id} onClick={choose}>
            {id === 'deny' ? 'Deny' : visible(label)}
          </Button>
        );
      })}
      {acceptsEdits && (
        <Button onClick={() => decide({ option: ALWAYS_ALLOW })}>Approve and accept edits</Button>
      )}
      {options.some(({ id }) => id === 'deny') && (
        <Button variant={isPlan ? 'secondary' : 'ghost'} onClick={() => onStep('note')}>
          {words.note}
        </Button>
      )}
      {rule && !acceptsEdits && (
        <Button variant="ghost" onClick={() => onStep('rule')}>
          Always allow…
        </Button>
      )}
    </>
  );
}

/** The agent's own rule, in full. */
function RuleText({ patterns, scope }: Rule) {
  const { agent } = useCard();
  return (
    <>
      <h3>Always allow this?</h3>
      <pre class="well command">
        <MarkedText text={patterns.join('\n')} />
      </pre>
      <p class="dim">
        {agentName(agent)} will save this rule. It applies {visible(scope)}.
        {patterns.some((pattern) => pattern.includes('*')) && ' A * matches any text.'}
      </p>
    </>
  );
}
