import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { RULE_EXTENSION_FIELDS } from '../../../contracts/redis/rule-extensions.ts';
import { readMigration } from '../../../platform/postgres/migration-files.ts';

const FOLDERS = ['cli', 'control', 'generate', 'platform', 'runtime', 'scripts', 'services'];
const STRING = /`[^`]*`|'[^'\n]*'/g;
const READS_VERSIONS = /\b(FROM|JOIN) (rules\b|\$\{RULES_WITH_EXTENSIONS_SQL\})/;
const PICKS_NEWEST = /DISTINCT ON \((\w+\.)?id\)|version DESC|max\((\w+\.)?version\)|NOT EXISTS \([^)]*version [<>]/;

const EXCEPTIONS = [
  'cli/system/migrations/rollback-checks.ts', // runs on a database that lacks the view
  'control/alerting/alerts/stored-alert.ts', // the newest transition of an alert, and the rule version that it names
  'control/seismic/track-record/query-earthquakes.ts', // likewise
  'control/system/demo/install-demo.ts', // the newest version that equals a shipped rule
  'services/worker/project/registry-source.ts', // runs while the migration waits
];

const selectsNewestRules = (source: string): boolean =>
  (source.match(STRING) ?? []).some((sql) => READS_VERSIONS.test(sql) && PICKS_NEWEST.test(sql));

test('the newest version of a rule is selected by the view current_rules', () => {
  const found = FOLDERS.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .map((name) => `${folder}/${name}`)
      .filter((path) => path.endsWith('.ts') && selectsNewestRules(readFileSync(path, 'utf8'))),
  );
  assert.deepEqual(found.sort(), EXCEPTIONS, 'select from current_rules, or say here why not');
});

test('each way of writing the selection by hand is recognised', () => {
  for (const sql of [
    'SELECT DISTINCT ON (id) * FROM rules ORDER BY id, version DESC',
    'SELECT * FROM rules WHERE id = $1 ORDER BY version DESC LIMIT 1',
    'SELECT max(version) FROM rules WHERE id = $1',
    'SELECT FROM rules r WHERE NOT EXISTS (SELECT FROM rules n WHERE n.id = r.id AND n.version > r.version)',
  ])
    assert.ok(selectsNewestRules(`query(\`${sql}\`)`), sql);
});

test('the view merges the same extensions as the code', async () => {
  assert.ok((await readMigration('0091_current_rules')).includes(`'{${RULE_EXTENSION_FIELDS.join(',')}}'`));
});
