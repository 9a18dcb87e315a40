// The worker thread that finds and reads transcripts for imports.
import { serveTasks } from '@aepkit/utils/threads';

import { createReadTasks } from './read-tasks.js';

serveTasks(createReadTasks);
