/** Keys of an agent whose dialogs number their choices. */
export const NUMBERED_KEYS = {
  yes: () => '1',
  no: (screen) => screen.match(/(\d)\. No\b/)[1],
  interrupt: (terminal) => terminal.press('Escape'),
};
