import { testTabLife } from '../tab-life.js';

testTabLife({ slow: false });
