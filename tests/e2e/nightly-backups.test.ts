/** The nightly backups of `npm start`. The tests share one installation, and build on each other. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { archivePathAt, listArchives } from '../../cli/system/backup/archive-folder.ts';
import type { HealthResponse } from '../../contracts/api/health.ts';
import { DAY_MS } from '../../core/time/units.ts';
import { archiveOf, succeeds } from '../support/backups.ts';
import { eventually } from '../support/eventually.ts';
import { HookReceiver } from '../support/hook-receiver.ts';
import { openSmallInstallation, type SmallInstallation } from '../support/small-installation.ts';

let installation: SmallInstallation;
let nightly: string;

before(async () => {
  installation = await openSmallInstallation();
  nightly = join(installation.folder, 'nightly.backup');
  await installation.firstRun.stop();
});
after(() => installation[Symbol.asyncDispose]());

async function backupFindings(): Promise<string> {
  const { findings } = await installation.admin.call<HealthResponse>('GET', '/health');
  const about = findings.filter(({ code }) => code.startsWith('backup-'));
  return about.map(({ level, title, cause }) => `${level}: ${title}: ${cause}`).join('\n');
}

test('a start makes up for a missed night, keeps three nightly backups, and leaves other archives alone', async () => {
  const { data, start, telltale } = installation;
  const backups = join(data, 'backups');
  const requested = await archiveOf(telltale(['backup', backups, '--json']));
  const old = [2, 3, 4].map((days) => archivePathAt(backups, 'nightly', Date.now() - days * DAY_MS));
  for (const path of old) await copyFile(requested, path);
  await writeFile(`${archivePathAt(backups, 'nightly', Date.now() - DAY_MS)}.partial`, 'cut off');
  await using running = await start();
  await eventually(async () =>
    assert.match(await backupFindings(), /^info: the last backup is less than an hour old: .*on the same disk/),
  );
  const [newest, ...others] = (await listArchives(backups, 'nightly')).archives.map(({ path }) => path);
  assert.deepEqual(others, old.slice(0, 2));
  assert.ok(existsSync(requested));
  await copyFile(newest ?? '', nightly);
  await running.stop();
});

test('a nightly backup restores, whole, into an empty folder, where admins are told why the next one fails', async () => {
  const { folder, admin, start, telltale, assertWhole } = installation;
  const usb = join(folder, 'usb');
  const elsewhere = { TELLTALE_DEV_DIR: join(folder, 'empty'), TELLTALE_DEV_BACKUP_DIR: usb };
  await succeeds(telltale(['restore', nightly], elsewhere));
  await using unplugged = await start(elsewhere);
  await assertWhole();
  await using phone = await new HookReceiver().start();
  await admin.call('POST', '/channels', {
    id: 'phone',
    kind: 'webhook',
    name: 'Phone',
    url: phone.url,
    health_notices: true,
  });
  const notices = () => phone.posts.filter(({ body }) => body.includes('"health.notice"'));
  await eventually(() => assert.match(String(notices()[0]?.body), /nightly backup is failing.*usb is missing/));
  assert.ok(!existsSync(usb), 'the folder was created on the wrong disk');
  await unplugged.stop();

  await mkdir(usb);
  await copyFile(nightly, archivePathAt(usb, 'nightly', Date.UTC(2020, 0, 1)));
  const emptyFile = join(folder, 'passphrase');
  await writeFile(emptyFile, '');
  await using failing = await start({ ...elsewhere, TELLTALE_BACKUP_PASSPHRASE_FILE: emptyFile });
  await eventually(async () =>
    assert.match(
      await backupFindings(),
      /^warning: the nightly backup is failing: .*empty file; the last good one is from 2020/,
    ),
  );
  await failing.stop();
  assert.equal(notices().length, 1);
});

test('with nightly backups off, health says nothing of them', async () => {
  await using running = await installation.start({ TELLTALE_DEV_BACKUP_DIR: 'off' });
  await eventually(async () => assert.equal(await backupFindings(), ''));
  await running.stop();
});
