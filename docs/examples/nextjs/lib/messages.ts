// Stands in for your own table of messages, in any database.
import { DatabaseSync } from 'node:sqlite';

import type { UIMessage } from 'ai';

const db = new DatabaseSync('chats.db', { timeout: 5000 });
db.exec('CREATE TABLE IF NOT EXISTS messages (chat, id, json, PRIMARY KEY (chat, id))');

export async function loadMessages(chat: string): Promise<UIMessage[]> {
  const rows = db.prepare('SELECT json FROM messages WHERE chat = ? ORDER BY rowid').all(chat);
  return rows.map((row) => JSON.parse(String(row.json)));
}

export async function saveMessage(chat: string, message: UIMessage) {
  const sql =
    'INSERT INTO messages VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET json = excluded.json';
  db.prepare(sql).run(chat, message.id, JSON.stringify(message));
}
