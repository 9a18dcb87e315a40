import { Switch } from './fields.js';
import { Step } from './steps.js';

/** The step that turns replies on. */
export function Replies() {
  return (
    <Step
      id="replies"
      title="Reply from here"
      text="Give an agent its next prompt from this page, your phone or aep reply."
    >
      <Switch
        setting="replies"
        title="Allow replies"
        hint="A reply can make an agent run any command. Every browser that you have paired can send one."
      />
      <p class="note">
        Some agents take a prompt only while they run in tmux, Zellij or kitty. Elsewhere they can
        take a note, if you add the hook for notes to the agent above. It works from their next
        start.
      </p>
    </Step>
  );
}
