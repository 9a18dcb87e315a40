import { testOutages } from '../outages/table.js';

testOutages({ slow: false });
