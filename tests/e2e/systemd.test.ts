import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { SERVICE_NAMES, SERVICES } from '../../contracts/services.ts';
import { choosePostgresInstallation } from '../../scripts/postgres/find-postgres.ts';
import { bootSystemd, explainNoSystemd, type SystemdMachine } from '../support/containers/systemd-machine.ts';

const UNITS = SERVICE_NAMES.map((name) => `telltale@${name}`);
const REDIS = 'REDIS_URL=redis://127.0.0.1';
const DATABASE = 'DATABASE_URL=postgres://telltale@127.0.0.1/telltale';
const PASSPHRASE = 'TELLTALE_BACKUP_PASSPHRASE=a-long-passphrase';
const TELLTALE = `${REDIS} ${DATABASE} TELLTALE_API_KEY_RING_FILE=/etc/telltale/key-ring telltale`;
const SETTINGS = {
  ingest: [REDIS],
  broadcaster: [REDIS],
  worker: [REDIS, DATABASE],
  api: [REDIS, DATABASE],
  jobs: [REDIS, DATABASE],
  notifier: [
    REDIS,
    DATABASE,
    'TELLTALE_NOTIFIER_INGEST_URL=http://127.0.0.1:8080',
    'TELLTALE_NOTIFIER_BROADCASTER_URL=http://127.0.0.1:8081',
  ],
  backup: [REDIS, DATABASE, PASSPHRASE],
};

/** The manual's code block that contains the text. */
function fromManual(page: string, text: string): string {
  const blocks = readFileSync(`docs/${page}.md`, 'utf8').split(/^```.*\n/m);
  return blocks.find((block, index) => index % 2 === 1 && block.includes(text)) ?? assert.fail(`no block has ${text}`);
}

describe('the units under systemd', { skip: explainNoSystemd() }, () => {
  let machine: SystemdMachine;
  const { bin } = choosePostgresInstallation();
  const psql = `${bin}/psql -h 127.0.0.1 -U postgres`;
  const until = (condition: string, first = '') => machine.run(`${first}\nuntil ${condition}; do sleep 0.2; done`);
  const show = (unit: string, property: string) => `systemctl show ${unit} --value --property=${property}`;
  const untilShown = (unit: string, property: string, value: string) =>
    until(`[ "$(${show(unit, property)})" = ${value} ]`);
  const read = async (unit: string, ...properties: string[]) =>
    (await machine.run(properties.map((property) => show(unit, property)).join('\n'))).split('\n');
  const untilReady = (port: number) =>
    until(
      `(exec 3<> /dev/tcp/127.0.0.1/${port}; printf 'GET /readyz HTTP/1.0\\r\\n\\r\\n' >&3; grep -qx ready <&3) 2>&-`,
    );

  before(async () => {
    machine = await bootSystemd();
    const server = (name: string) => `systemd-run --unit=test-${name} --uid=nobody -p StateDirectory=${name}`;
    await machine.run(`
      ${server('redis-server')} redis-server --dir /var/lib/redis-server --appendonly yes --appendfsync always
      ${server('postgresql')} sh -c 'cd /var/lib/postgresql && ${bin}/initdb -U postgres -E UTF8 data && exec ${bin}/postgres -D data -k /tmp'`);
    await until(`${bin}/pg_isready -h 127.0.0.1`);
    const files = Object.entries(SETTINGS).map(([name, lines]) => `printf '%s\\n' ${lines.join(' ')} > ${name}.env`);
    await machine.run(`
      ${psql} -v ON_ERROR_STOP=1 <<< "${fromManual('own-servers', 'CREATE ROLE telltale')}"
      ${DATABASE} telltale migrate
      umask 077; mkdir /etc/telltale; cd /etc/telltale
      ${fromManual('own-servers', 'telltale token --dir')}
      ${files.join('\n')}`);
    await machine.run(fromManual('own-servers', 'systemctl enable --now telltale@'));
  });
  after(() => machine[Symbol.asyncDispose]());

  test('every service becomes ready at its first start, confined, and with keys that only root can read', async () => {
    for (const name of SERVICE_NAMES) {
      await untilReady(SERVICES[name].adminPort);
      const [pid, restarts] = await read(`telltale@${name}`, 'MainPID', 'NRestarts');
      assert.equal(restarts, '0', name);
      assert.match(await machine.run(`cat /proc/${pid}/status`), /^Uid:\t6\d{4}\t.*^CapBnd:\t0+$.*^Seccomp:\t2$/ms);
    }
  });

  test("the Linux node's readings are stored, and it keeps its keys across a restart", async () => {
    const { token } = JSON.parse(await machine.run(`${TELLTALE} enrol-token --device node-1 --json`)) as {
      token: string;
    };
    // Raspberry Pi OS has these groups.
    await machine.run(`
      groupadd spi; groupadd i2c
      make --directory=clients/c/ports/linux PROGRAM=/tmp/telltale-node CFLAGS=-O0 install
      cat > /etc/default/telltale-node <<< 'OPTIONS=--url http://127.0.0.1:8080 --device node-1 --sensor adxl355 --simulate'
      echo TELLTALE_ENROLMENT_TOKEN=${token} >> /etc/default/telltale-node
      systemctl enable --now telltale-node`);
    const query = `SELECT count(*) > 0 FROM readings_between('node-1', 'acc_z', '$since', 'infinity')`;
    const untilStored = () =>
      until(`[ "$(${psql} -At -d telltale -c "${query}")" = t ]`, 'since="$(date -Ins | tr , .)"');
    await untilStored();
    await machine.run('systemctl restart telltale-node');
    await untilStored();
    await machine.run('systemctl stop telltale-node');
    assert.deepEqual(await read('telltale-node', 'Result'), ['success']);
  });

  test('a killed service is restarted', async () => {
    await machine.run('systemctl kill --signal=KILL telltale@ingest');
    await untilShown('telltale@ingest', 'NRestarts', '1');
    await untilReady(SERVICES.ingest.adminPort);
  });

  test('the backup writes an archive with the keys, and the timer makes up for a missed night', async () => {
    await machine.run(fromManual('backup', 'systemctl enable'));
    await machine.run(`
      systemctl stop telltale-backup.timer
      touch --date='2 days ago' /var/lib/systemd/timers/stamp-telltale-backup.timer
      systemctl start telltale-backup.timer`);
    await until('[ "$(ls /var/lib/telltale-backup/*.backup | wc -l)" -ge 2 ]');
    await untilShown('telltale-backup', 'ActiveState', 'inactive');
    await machine.run(`
      archive="$(ls /var/lib/telltale-backup/*.backup | tail -n 1)"
      ${PASSPHRASE} telltale restore "$archive" --secrets-only --secrets /root/restored --yes
      diff --recursive /etc/telltale /root/restored`);
  });

  test('the gateway runs under its own user, and stays down once it is revoked', async () => {
    const { token } = JSON.parse(await machine.run(`${TELLTALE} gateways add hall --json`)) as { token: string };
    const commands = fromManual('sensors', 'systemctl enable')
      .replace(/^sudo -u (\S+)/m, 'setpriv --reuid=$1 --regid=nogroup --clear-groups')
      .replaceAll('sudo ', '')
      .replace('$(npm root -g)', '/opt')
      .replace('<url>', 'http://127.0.0.1:8082 --ingest-url http://127.0.0.1:8080')
      .replace('<token>', token)
      .replace('--mqtt <broker>', '--shake-port 8888');
    await machine.run(commands);
    await until(`grep -q ':${(8888).toString(16).toUpperCase()} ' /proc/net/udp*`);
    await machine.run(`${TELLTALE} gateways revoke hall --yes`);
    await untilShown('telltale-gateway', 'ActiveState', 'failed');
    assert.deepEqual(await read('telltale-gateway', 'ExecMainStatus', 'NRestarts'), ['3', '0']);
  });

  test('every service stops cleanly', async () => {
    await machine.run(`systemctl stop ${UNITS.join(' ')}`);
    for (const unit of UNITS) {
      assert.deepEqual(await read(unit, 'Result'), ['success'], unit);
      await until(`[[ "$(journalctl --unit=${unit} --output=cat)" = *'"msg":"stopped"'* ]]`);
    }
  });

  test('ingest serves TLS with a certificate and a key that only root can read', async () => {
    await machine.run(`
      cd /etc/telltale
      openssl req -config /dev/null -x509 -newkey ed25519 -nodes -subj /CN=localhost -keyout tls.key -out tls.crt
      mkdir /etc/systemd/system/telltale@ingest.service.d
      cat > /etc/systemd/system/telltale@ingest.service.d/override.conf <<< '${fromManual('own-servers', 'LoadCredential=tls')}'
      systemctl daemon-reload; systemctl start telltale@ingest`);
    await untilReady(SERVICES.ingest.adminPort);
    await machine.run(
      'openssl s_client -connect 127.0.0.1:8080 -CAfile /etc/telltale/tls.crt -verify_return_error <<< ""',
    );
  });

  test('a service with invalid settings is not restarted', async () => {
    await machine.run('echo TELLTALE_INGEST_PORT=many >> /etc/telltale/ingest.env; systemctl restart telltale@ingest');
    await untilShown('telltale@ingest', 'ActiveState', 'failed');
    assert.deepEqual(await read('telltale@ingest', 'ExecMainStatus'), ['2']);
  });
});
