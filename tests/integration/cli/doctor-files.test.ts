import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { chown, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import pg from 'pg';
import { findUnprivilegedUser } from '../../../scripts/postgres/unprivileged-user.ts';
import { configurations } from '../../../services/configurations.ts';
import { runTelltale } from '../../support/command-line.ts';
import { assertFinds, diagnose } from '../../support/doctor.ts';
import type { ServiceSettings } from '../../support/process.ts';
import { startPostgres } from '../../support/restartable-postgres.ts';
import { writeMmdbRecords } from '../../support/mmdb-file.ts';

const run = promisify(execFile);
const JWKS = 'TELLTALE_BROADCASTER_JWKS_PATH';
const CERT = 'TELLTALE_INGEST_TLS_CERT_PATH';
const KEY = 'TELLTALE_INGEST_TLS_KEY_PATH';
const CA = 'TELLTALE_INGEST_TLS_CLIENT_CA_PATH';
const PLACES = 'TELLTALE_API_GEOIP_PATH';

let folder: string;
const path = (name: string): string => join(folder, name);
const lookAt = (settings: ServiceSettings) => diagnose({ TELLTALE_BROADCASTER_PUBLIC: 'true', ...settings });

async function issue(name: string): Promise<void> {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', path(`${name}.key`)];
  await run('openssl', ['req', '-x509', ...key, '-out', path(`${name}.pem`), '-subj', `/CN=${name}`]);
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-doctor-files-'));
  await Promise.all([issue('ingest'), issue('other')]);
  await runTelltale(['token', '--dir', path('tokens')], {});
});
after(() => rm(folder, { recursive: true }));

test('every setting that names a file is looked at: its name, the file and what to do', async () => {
  const names = configurations.flatMap(({ settings }) => Object.keys(settings));
  const files = names.filter((name) => name.endsWith('_PATH'));
  assert.deepEqual(files.sort(), [JWKS, CERT, CA, KEY, PLACES].sort(), 'a new one is in this test too');
  const naming = (file: string) =>
    lookAt({
      TELLTALE_BROADCASTER_PUBLIC: 'false',
      ...Object.fromEntries(files.map((name) => [name, file])),
    });
  const [missing, unreadable] = [await naming(path('none')), await naming(folder)];
  for (const name of files) {
    assertFinds(missing, 'settings', 'problem', {
      found: new RegExp(`^${name}: there is no file ${path('none')}$`),
      fix: new RegExp(`create it, or correct ${name}${name === JWKS ? '; "telltale token" creates one' : '$'}`),
    });
    assertFinds(unreadable, 'settings', 'problem', {
      found: new RegExp(`^${name}: ${folder} cannot be read \\(it is a folder.*\\)`),
      fix: new RegExp(`make it readable by the service user, or correct ${name}`),
    });
  }
  const named = missing.checks.filter(({ check, found }) => check === 'settings' && found.includes(path('none')));
  assert.equal(named.length, files.length);
});

test('files that can be read and that their service cannot use', async () => {
  await writeFile(path('empty.json'), '{"keys":[]}');
  for (const [file, why] of [
    ['empty.json', 'its list "keys" is empty'],
    ['ingest.pem', 'JSON'],
    ['tokens/signing-key.json', 'no list "keys"'],
  ] as const) {
    const diagnosis = await lookAt({ TELLTALE_BROADCASTER_PUBLIC: 'false', [JWKS]: path(file) });
    assertFinds(diagnosis, 'settings', 'problem', {
      found: new RegExp(`^${JWKS}: ${path(file)} is not a JWKS of P-256 keys with a kid each \\(.*${why}`),
      fix: /"telltale token" creates one/,
    });
  }
  await writeFile(path('marked.pem'), `\ufeff${await readFile(path('ingest.pem'), 'utf8')}`);
  assertFinds(await lookAt({ [CERT]: path('marked.pem'), [KEY]: path('ingest.key') }), 'settings', 'problem', {
    found: /marked\.pem begins with a byte order mark: save it as UTF-8 without one/,
    fix: /a certificate and its key/,
  });
  const fix = /a certificate and its key/;
  assertFinds(await lookAt({ [CERT]: path('ingest.pem'), [KEY]: path('other.key') }), 'settings', 'problem', {
    found: new RegExp(`^${CERT}.*other\\.key is not the key of .*ingest\\.pem`),
    fix,
  });
  assertFinds(await lookAt({ [CERT]: path('ingest.key'), [KEY]: path('ingest.key') }), 'settings', 'problem', {
    found: new RegExp(`^${CERT}.*cannot be used: `),
    fix,
  });
  assertFinds(await lookAt({ [CERT]: path('ingest.pem') }), 'settings', 'problem', {
    found: new RegExp(`${CERT} and ${KEY} must both be set`),
    fix: /set both or none/,
  });
});

test('files that their services can use are no finding', async () => {
  const { checks } = await lookAt({
    TELLTALE_BROADCASTER_PUBLIC: 'false',
    [JWKS]: path('tokens/jwks.json'),
    [CERT]: path('ingest.pem'),
    [KEY]: path('ingest.key'),
    [CA]: path('other.pem'),
  });
  assert.deepEqual(
    checks.filter(({ check }) => check === 'settings').map(({ level }) => level),
    ['ok'],
  );
});

test('a database whose certificate nobody has signed: psql connects, and doctor says how we do', async () => {
  await using server = await startPostgres();
  const folderOfServer = await mkdtemp(join(tmpdir(), 'telltale-database-tls-'));
  const [cert, key] = [join(folderOfServer, 'cert.pem'), join(folderOfServer, 'key.pem')];
  await writeFile(cert, await readFile(path('other.pem')));
  await writeFile(key, await readFile(path('other.key')), { mode: 0o600 });
  const user = findUnprivilegedUser();
  if (user !== undefined) for (const each of [folderOfServer, cert, key]) await chown(each, user.uid, user.gid);
  const client = new pg.Client({ connectionString: server.url });
  await client.connect();
  await client.query(`ALTER SYSTEM SET ssl_cert_file = '${cert}'`);
  await client.query(`ALTER SYSTEM SET ssl_key_file = '${key}'`);
  await client.query('ALTER SYSTEM SET ssl = on');
  await client.query('SELECT pg_reload_conf()');
  await client.end();
  const databaseFindings = async (parameters: string) => {
    const diagnosis = await lookAt({ DATABASE_URL: `${server.url}?${parameters}` });
    return { diagnosis, database: diagnosis.checks.find(({ check }) => check === 'database') };
  };
  const { diagnosis } = await databaseFindings('sslmode=require');
  assertFinds(diagnosis, 'database', 'problem', {
    found: /certificate of PostgreSQL at .* is not trusted: self-signed certificate/,
    fix: /sslrootcert=<file>.*uselibpqcompat=true&sslmode=require/,
  });
  assert.equal((await databaseFindings('uselibpqcompat=true&sslmode=require')).database?.level, 'ok');
  await rm(folderOfServer, { recursive: true });
});

test('a GeoIP file without countries is a problem, and one without IPv6 a warning', async () => {
  for (const [record, level, found] of [
    [{ asn: 64_500 }, 'problem', /has no country codes/],
    [{ country_code: 'MX' }, 'warning', /has no IPv6 networks/],
  ] as const) {
    writeMmdbRecords(path('geoip.mmdb'), { '203.0.113.0/24': record });
    assertFinds(await lookAt({ [PLACES]: path('geoip.mmdb') }), 'settings', level, { found, fix: /GeoLite2/ });
  }
});
