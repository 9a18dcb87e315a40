/** Keys of an agent whose dialogs number their choices. */
export const NUMBERED_KEYS = {
  yes: () => '1',
  async no(terminal) {
    const [, number] = await terminal.read(/(\d)\. No\b/);
    return number;
  },
  interrupt: (terminal) => terminal.press('Escape'),
};
