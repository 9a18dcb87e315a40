import { testTabLife } from '../test/tab-life.js';

testTabLife({ slow: true });
