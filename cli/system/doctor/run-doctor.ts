import type { PageSettingsInForce } from '../../../contracts/residents/settings.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { readSettingValues } from '../../../platform/config/read-values.ts';
import { dataFolderOf } from '../../../platform/config/settings-file.ts';
import { readFreeBytes } from '../../../platform/files/free-space.ts';
import { probeBroker } from '../../../platform/mqtt/probe-broker.ts';
import { readAnonymousAccessReports, type AnonymousAccessConfig } from '../../../platform/redis/anonymous-access.ts';
import { readRules } from '../../../platform/redis/read-projection.ts';
import { readPageSettings } from '../../../platform/redis/resident-settings.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { resolveStoreUrls, type StoreUrls } from '../../stores/find-stores.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { commandEnvironment, currentCommandIo } from '../../terminal.ts';
import { loadEffectiveRetention } from '../retention/find-retention.ts';
import { checkDamage } from './damage-check.ts';
import { checkDatabase } from './database-checks.ts';
import { isProblem, okFinding, problemFinding, type DoctorFinding, warningFinding } from './doctor-finding.ts';
import { checkHealth, retryCheck } from './health-check.ts';
import { checkHttpServer } from './http-server-check.ts';
import { checkRedis } from './redis-checks.ts';
import { checkListedServers } from './servers-check.ts';
import { checkSettings, isInPod } from './settings-check.ts';
import { checkStoppedPlatformDisk } from './storage-check.ts';

const LOOPBACK = /^(127\.[\d.]+|::1|localhost)$/;
const SET_KEYS = 'set TELLTALE_BROADCASTER_JWKS_PATH';

/**
 * Reports what anonymous clients can access, according to the running services, whose settings may differ from this
 * shell's.
 */
export async function checkExposure(redisUrl: string | undefined): Promise<readonly DoctorFinding[]> {
  if (redisUrl === undefined) return [];
  const read = await withRedis(redisUrl, (redis) =>
    Promise.all([readAnonymousAccessReports(redis), readRules(redis), readPageSettings(redis)]),
  ).catch(() => undefined);
  if (read === undefined)
    return [warningFinding('exposure', 'cannot read what the services expose', 'check Redis and its ACL')];
  const [exposures, rules, page] = read;
  const ids = [...rules.values()]
    .filter(isEarthquakeRule)
    .map(({ id }) => id)
    .sort();
  const earthquakes = `earthquakes without device data (${ids.length === 0 ? 'no earthquake rule is enabled' : `rules: ${ids.join(', ')}`})`;
  const findings = exposures.map((exposure) => describe(exposure, earthquakes, page));
  if (!exposures.some(({ service }) => service === 'broadcaster')) {
    findings.push(okFinding('exposure', 'public access to alerts is unknown: no broadcaster is running'));
  }
  // Replicas of a service report identical findings; deduplicate them.
  return [...new Map(findings.map((finding) => [finding.found, finding])).values()];
}

function describe(
  exposure: AnonymousAccessConfig,
  earthquakes: string,
  page: PageSettingsInForce | undefined,
): DoctorFinding {
  const where = `${exposure.service} on ${exposure.host} port ${exposure.port}`;
  if (exposure.service === 'api') {
    const isOn = exposure.public_page || page?.enabled === true;
    const otherwise = page?.mode === 'demo' ? "shows anyone the demo's earthquakes, but no real ones" : 'is off';
    return okFinding('exposure', `${where}: the public page ${isOn ? `shows anyone ${earthquakes}` : otherwise}`);
  }
  if (exposure.mode === false) return okFinding('exposure', `${where}: every alert needs a token`);
  if (exposure.mode === 'earthquakes') {
    const found = `${where}: clients without a token get only ${earthquakes}`;
    return exposure.verifies_tokens
      ? okFinding('exposure', found)
      : warningFinding('exposure', `${found}, and so do token holders and the console's live updates`, SET_KEYS);
  }
  const found = `${where}: clients without a token get every alert, with device ids, exact positions and readings`;
  if (!LOOPBACK.test(exposure.host)) {
    return warningFinding(
      'exposure',
      found,
      `unless you intend that, ${SET_KEYS} and TELLTALE_BROADCASTER_PUBLIC=earthquakes`,
    );
  }
  return exposure.verifies_tokens
    ? okFinding('exposure', `${found} (loopback only, unless a proxy forwards to it)`)
    : warningFinding('exposure', `${found}, and so do console users who are limited to zones`, SET_KEYS);
}

const TIMEOUT_MS = 4000;

async function checkBroker({ mqttUrl, running }: StoreUrls): Promise<readonly DoctorFinding[]> {
  if (mqttUrl === undefined && isInPod(commandEnvironment())) return [];
  if (mqttUrl === undefined) return [okFinding('broker', 'no MQTT broker is set (MQTT_URL): devices send over HTTP')];
  const { host } = new URL(mqttUrl);
  const result = await probeBroker(mqttUrl, TIMEOUT_MS);
  switch (result.is) {
    case 'connected':
      return [okFinding('broker', `the broker at ${host} accepts the login`)];
    case 'refused':
      // For the local platform only the broker's address is known, not ingest's credentials, so a rejected login is
      // expected.
      if (running !== undefined && running.mqtt_url === mqttUrl)
        return [okFinding('broker', `the broker at ${host} is reachable`)];
      return [
        problemFinding(
          'broker',
          `the broker at ${host} rejected the credentials in MQTT_URL: ${result.why}`,
          'correct user and password in MQTT_URL, or regenerate the logins with "telltale broker-logins"',
        ),
      ];
    case 'away':
      return [
        problemFinding(
          'broker',
          `the broker at ${host} is unreachable: ${result.why}`,
          'start it, or correct MQTT_URL; HTTP ingest is not affected',
        ),
      ];
  }
}

const EXIT_FAILURE = 1;
/** How long to wait for the projection to catch up. Workers poll the registry every 250 ms. */
const PROJECTION_TIMEOUT_MS = 3000;
const REQUEST_TIMEOUT_MS = 4000;

/** Runs all checks and prints the findings. Exits with 1 if any is a problem. */
export async function runDoctor(options: OutputOptions & { readonly reindex: boolean }): Promise<void> {
  const stores = await resolveStoreUrls();
  // By itself, because it keeps the embedded database busy.
  const damage = await checkDamage(stores, options.reindex);
  const [broker, ingest, found, servers] = await Promise.all([
    checkBroker(stores),
    checkIngest(stores),
    checkStores(stores),
    checkListedServers(stores),
  ]);
  // Health sees the servers that replicate, not whether this URL reaches them.
  const stored = [
    ...servers,
    ...found.filter(({ check, level }) => servers.length === 0 || check !== 'machines' || level !== 'ok'),
  ];
  const folder = dataFolderOf(commandEnvironment());
  const isStopped = stores.databaseUrl === undefined && stores.redisUrl === undefined;
  const disk = isStopped ? checkStoppedPlatformDisk(folder, await readFreeBytes(folder)) : [];
  const checks = [...disk, ...checkSettings(commandEnvironment(), stores), ...stored, ...damage, ...broker, ...ingest];
  const isHealthy = !checks.some(isProblem);
  printResult(options, { ok: isHealthy, checks }, checks.map(formatFinding));
  if (!isHealthy) currentCommandIo().exitCode = EXIT_FAILURE;
}

async function checkStores({ databaseUrl, redisUrl, running }: StoreUrls): Promise<readonly DoctorFinding[]> {
  // Running services have already verified their shard count against Redis.
  const shards =
    running?.settings === undefined
      ? readSettingValues(['TELLTALE_SHARDS'], commandEnvironment()).values['TELLTALE_SHARDS']
      : undefined;
  const redisCheck = checkRedis(redisUrl, shards);
  const readingsDays = redisCheck
    .then(({ projected }) => loadEffectiveRetention(projected === undefined ? undefined : redisUrl))
    // Invalid retention settings are reported by the settings check.
    .then(
      ({ days }) => days.readings,
      () => undefined,
    );
  const [redis, database] = await Promise.all([redisCheck, checkDatabase(databaseUrl, readingsDays)]);
  try {
    const { readVersion } = database;
    const projection =
      redisUrl === undefined || redis.projected === undefined || readVersion === undefined
        ? []
        : await retryCheck(PROJECTION_TIMEOUT_MS, async () => {
            const projected = await withRedis(redisUrl, (connection) => connection.get(redisKeys.registryVersion));
            const version = await readVersion();
            return version === undefined ? [] : [checkProjection(projected, version)];
          });
    const reachableRedisUrl = redis.projected === undefined ? undefined : redisUrl;
    const rules = (await database.checkRules?.()) ?? [];
    const health = reachableRedisUrl === undefined ? [] : await checkHealth(database.usable, reachableRedisUrl);
    // The notifier may see a disk that this machine does not. If both do, it is reported once.
    const isDiskReported = database.findings.some(({ check, level }) => check === 'storage' && level !== 'ok');
    return [
      ...(await checkHttpServer(reachableRedisUrl)),
      ...redis.findings,
      ...database.findings,
      ...projection,
      ...rules,
      ...health.filter(({ check }) => check !== 'storage' || !isDiskReported),
      ...(await checkExposure(reachableRedisUrl)),
    ];
  } finally {
    await database.close();
  }
}

/** Checks ingest only for the local platform, since the URL of a remote one is unknown. */
async function checkIngest({ running }: StoreUrls): Promise<readonly DoctorFinding[]> {
  if (running === undefined) return [];
  const url = new URL('/v1/time', running.ingest_url);
  try {
    const { status } = await fetch(url, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    if (status === 200) return [okFinding('ingest', `ingest is reachable at ${running.ingest_url}`)];
    return [
      problemFinding(
        'ingest',
        `ingest at ${running.ingest_url} returned HTTP ${status}`,
        'see its log in .telltale/logs',
      ),
    ];
  } catch {
    return [
      problemFinding(
        'ingest',
        `ingest at ${running.ingest_url} is unreachable`,
        'see .telltale/logs, or start the platform again: telltale start',
      ),
    ];
  }
}

function formatFinding(finding: DoctorFinding): string {
  const fix = finding.level === 'ok' ? '' : ` -> ${finding.fix}`;
  return `${finding.level.padEnd(8)} ${finding.found}${fix}`;
}

/**
 * Checks that the registry version in Redis matches the database.
 * @param projected version in Redis; null if there is none
 */
function checkProjection(projected: string | null, version: string): DoctorFinding {
  if (projected === version)
    return okFinding('projection', `the device and rule registry in Redis is up to date (version ${version})`);
  const known = projected === null ? 'no registry' : `the registry at version ${projected}`;
  const isAhead = projected !== null && BigInt(projected) > BigInt(version);
  return problemFinding(
    'projection',
    `Redis has ${known}, but the database has version ${version}`,
    isAhead
      ? 'the database was restored to an older state, or is a different one: a worker that reaches both rebuilds the registry in Redis'
      : 'start a worker if none is running, or check its log for database errors',
  );
}
