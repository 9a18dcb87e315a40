// Replaces @aepkit/client in a page. It opens no connection, and never yields an Event.
export const connect = () => ({
  async *subscribe({ onStatus }) {
    onStatus({ type: 'open' });
    yield await new Promise(() => undefined);
  },
});
