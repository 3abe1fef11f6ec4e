import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { renderCliReferencePage } from '../../../generate/docs/commands-page.ts';

test('docs/commands.md is what the command line says; "npm run docs:commands" writes it', () => {
  assert.equal(readFileSync('docs/commands.md', 'utf8'), renderCliReferencePage());
});
