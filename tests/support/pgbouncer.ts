import { existsSync } from 'node:fs';
import { chown, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';
import { canConnect } from '../../runtime/database/can-connect.ts';
import { findUnprivilegedUser } from '../../scripts/postgres/unprivileged-user.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { startProcess } from '../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../runtime/process/wait-until-ready.ts';
import { endWithTests } from './end-with-tests.ts';

const READY_DEADLINE_MS = 10_000;
const STOP_DEADLINE_MS = 5000;

/** Debian has it in a folder of administrators. */
export const PGBOUNCER = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin']
  .map((folder) => join(folder, 'pgbouncer'))
  .find((path) => existsSync(path));

export interface TestPooler extends AsyncDisposable {
  /** Of the same database, through the pooler. */
  readonly url: string;
}

/** In transaction mode: each transaction has whichever of a few connections to the server is free. */
export async function startPooler(databaseUrl: string): Promise<TestPooler> {
  if (PGBOUNCER === undefined) throw new Error('there is no pgbouncer here');
  const { hostname, port: databasePort, pathname, username, password } = new URL(databaseUrl);
  const user = findUnprivilegedUser();
  const folder = await mkdtemp(join(tmpdir(), 'telltale-pooler-'));
  const port = await findFreePort();
  const login = `user=${username}${password === '' ? '' : ` password=${decodeURIComponent(password)}`}`;
  const settings = join(folder, 'pgbouncer.ini');
  await writeFile(
    settings,
    `[databases]
* = host=${hostname} port=${databasePort} ${login}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = any
pool_mode = transaction
default_pool_size = 5
`,
  );
  if (user !== undefined) for (const path of [folder, settings]) await chown(path, user.uid, user.gid);
  const running = await startProcess({
    name: 'pgbouncer',
    command: PGBOUNCER,
    args: [settings],
    cwd: folder,
    env: withoutTelltaleSettings(process.env),
    ...user,
  });
  endWithTests(running);
  const url = `postgres://${username}@127.0.0.1:${port}${pathname}`;
  await waitUntilReady(running, () => canConnect(url), READY_DEADLINE_MS);
  return {
    url,
    [Symbol.asyncDispose]: async () => {
      await running.stop(STOP_DEADLINE_MS, 'SIGINT');
      await rm(folder, { recursive: true, force: true });
    },
  };
}
