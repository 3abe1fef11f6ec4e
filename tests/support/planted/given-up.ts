import { test } from 'node:test';
import { GAVE_UP_FILE } from '../../../scripts/test/own-session.ts';

test('ends its process as the deadline of a file does', () => process.exit(GAVE_UP_FILE));
