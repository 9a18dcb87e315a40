import { Field } from './fields.js';
import { Step } from './steps.js';

/** The settings of the guardrails. */
export function Guardrails() {
  return (
    <Step
      id="guardrails"
      title="Guardrails"
      text="aepkit pauses an agent before its next call, and asks whether to continue. Costs are estimates at list prices."
    >
      <Field setting="guardrail-failures" label="If the same call fails" placeholder="off" />
      <Field setting="guardrail-turn-usd" label="If one turn costs" placeholder="off" />
      <Field setting="guardrail-day-usd" label="If all agents cost, in one day" placeholder="off" />
    </Step>
  );
}
