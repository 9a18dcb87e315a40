import { openChat } from './chat.js';
import { attempt, dollars, drawList, find, showEnd } from './dom.js';

const ANSWERS = { allow: 'Allowed', deny: 'Denied' };
const ENDINGS = {
  cut: 'This answer was cut short',
  stopped: 'Stopped',
  failed: 'Something went wrong',
  interrupted: 'Interrupted',
};
const REFUNDS = { allow: 'Approved', deny: 'Declined', withdraw: 'Withdrawn', timeout: 'Expired' };

const chat = openChat(draw, showEnd);
const form = document.forms.message;

form.onsubmit = (event) => {
  event.preventDefault();
  const text = form.text.value;
  attempt(form.Send, async () => {
    await chat.send(text);
    // Keep whatever was typed during the send.
    if (form.text.value.startsWith(text)) form.text.value = form.text.value.slice(text.length);
  });
};
form.Stop.onclick = () => attempt(form.Stop, chat.stop);
find('#delete').onclick = ({ target }) => {
  const question = 'Delete this chat? That also withdraws any refund request that is still open.';
  if (confirm(question)) attempt(target, chat.deleteChat);
};
for (const button of document.querySelectorAll('#welcome button')) {
  button.onclick = () => attempt(button, () => chat.send(button.textContent));
}

function draw({ turns, refunds, pending, isOnline }) {
  find('[role=status]').hidden = isOnline;
  find('#welcome').hidden = turns.length > 0;
  find('#delete').hidden = turns.length === 0;
  find('#thinking').hidden = !turns.some(({ isThinking }) => isThinking);
  form.Stop.hidden = pending.runs.length === 0;
  const items = turns.flatMap(({ id, author, prompt, reply, status }) =>
    [
      { kind: author, text: prompt },
      ...reply.map((part) => toReplyItem(part, pending)),
      ...refunds.filter((refund) => refund.turn_id === id).map(toRefundItem),
      { kind: 'note', text: describeEnding(id, status, refunds) },
    ]
      .filter(({ text }) => text?.trim())
      .map((item, index) => ({ key: `${id}/${index}`, ...item })),
  );
  drawList(find('ol'), items);
}

/** A refund request outlives its turn, which "Stopped" alone would seem to deny. */
function describeEnding(turnId, status, refunds) {
  const ending = ENDINGS[status];
  const isOpen = refunds.some((refund) => refund.turn_id === turnId && !refund.answer);
  return ending && isOpen ? `${ending}. Your refund request is still open.` : ending;
}

function toReplyItem({ id, role, text, answer }, pending) {
  const request = pending.requests.find((event) => event.id === id);
  const actions = request && {
    Allow: () => chat.answer(request, 'allow'),
    Deny: () => chat.answer(request, 'deny'),
  };
  return { kind: `${role} ${answer ?? ''}`, text, status: ANSWERS[answer], actions };
}

function toRefundItem(refund) {
  return {
    key: refund.id,
    kind: `refund ${refund.answer ?? ''}`,
    text: `${dollars(refund.cents)} refund for order ${refund.order_id}`,
    status: REFUNDS[refund.answer] ?? 'Waiting for a manager',
    actions: !refund.answer && { Withdraw: () => chat.withdraw(refund) },
  };
}
