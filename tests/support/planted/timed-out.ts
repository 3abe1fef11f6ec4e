import { test } from 'node:test';
import { EXIT_FILE_TIMEOUT } from '../../../scripts/test/own-session.ts';

test('exits like a file that has timed out', () => process.exit(EXIT_FILE_TIMEOUT));
