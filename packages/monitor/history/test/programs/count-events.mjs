// Prints the number of stored Events. Like any SQLite program, it deletes the write-ahead log at
// its end, unless the file is locked.
import { DatabaseSync } from 'node:sqlite';

const db = new DatabaseSync(process.argv[2], { timeout: 5000 });
process.stdout.write(String(db.prepare('SELECT count(*) AS events FROM events').get().events));
db.close();
