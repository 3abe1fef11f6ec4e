import { join, resolve } from 'node:path';
import { createLocalAlertTokenProvider } from '../cli/identity/tokens/sign-token.ts';
import type { PublicPageMode } from '../core/residents/audience.ts';
import { applyPublicPageMode } from './terminal/public-page-mode.ts';
import { createWelcomeUrl } from './terminal/welcome-link.ts';
import { countRaisedAlerts, readLatestAlertCursor } from './audit/raised-alerts.ts';
import type { RunSummary } from './audit/run-summary.ts';
import { ZERO_READING_COUNTS } from './audit/rolling-audit.ts';
import { resolveAlertStreamAccess, type AlertStreamAccess } from './settings/alert-stream-access.ts';
import { AlertListener } from './terminal/alert-listener.ts';
import { startDemoFleet, type DemoFleet } from './demo/demo-fleet.ts';
import { prepareDemo, type DemoMode, type DemoPlan } from './demo/prepare-demo.ts';
import { findStoppedGateway, localGatewayPort, startLocalGateway, type LocalGateway } from './gateway/local-gateway.ts';
import { requireFreePort } from './servers/check-ports.ts';
import type { StackConnections } from './settings/environment.ts';
import { writeLocalRuntimeInfo } from '../platform/config/run-file.ts';
import { readSettingValues } from '../platform/config/read-values.ts';
import { hashSettingsFile } from '../platform/config/settings-file.ts';
import { fetchText } from '../platform/http/request-service.ts';
import { MINUTE_MS } from '../core/time/units.ts';
import { RunLoop } from '../platform/lifecycle/run-loop.ts';
import { createLogger } from '../platform/log/logger.ts';
import { NightlyBackups } from './backup/nightly-backups.ts';
import { keepReserve } from './process/full-disk.ts';
import { sendBackNotice } from './supervisor/stop-notices.ts';
import type { LocalStack } from './stack.ts';
import { toConnectableUrl } from './settings/urls.ts';

export interface LocalStackRunOptions {
  readonly demo: DemoMode;
  readonly gateway: boolean;
  /** Whether to check that the demo's acknowledged readings are stored, for `finish`. */
  readonly counted: boolean;
  /** Whether the output goes neither to a person's terminal nor to a program that asked for JSON. */
  readonly isOutputLogged: boolean;
}

export class LocalStackRun {
  readonly #stack: LocalStack;
  readonly #options: LocalStackRunOptions;

  constructor(stack: LocalStack, options: LocalStackRunOptions) {
    this.#stack = stack;
    this.#options = options;
  }

  async start(): Promise<StartedRun> {
    const { settings } = this.#stack;
    const fileDigest = hashSettingsFile(settings.TELLTALE_DEV_DIR);
    if (this.#options.gateway) await requireFreePort(localGatewayPort(settings));
    const stores = await this.#stack.start();
    const ingestUrl = toConnectableUrl('http', settings.services.ingest);
    const alertsUrl = `${toConnectableUrl('ws', settings.services.broadcaster)}/ws/alerts`;
    const demo = await this.#stack.patiently('the database', () =>
      prepareDemo(this.#stack, stores, this.#options.demo),
    );
    const alertCursor = await this.#stack.patiently('Redis', () => readLatestAlertCursor(stores.redisUrl));
    const access = await resolveAlertStreamAccess(process.env, stores);
    const alerts = await this.#listen(alertsUrl, access);
    const consoleUrl = toConnectableUrl('http', settings.services.api);
    const publicUrl = readSettingValues(['TELLTALE_API_PUBLIC_URL'], process.env).values['TELLTALE_API_PUBLIC_URL'];
    const urls = { ingest_url: ingestUrl, alerts_url: alertsUrl, console_url: consoleUrl };
    this.#stack.onClose(
      await writeLocalRuntimeInfo(settings.TELLTALE_DEV_DIR, {
        ...urls,
        pid: process.pid,
        public_url: publicUrl,
        settings: { file_digest: fileDigest, paths: resolvePathSettings(process.env) },
        database_url: stores.databaseUrl,
        database_folder: settings.DATABASE_URL === undefined ? join(settings.TELLTALE_DEV_DIR, 'pglite') : undefined,
        alert_tokens: access.tokens,
        redis_url: stores.redisUrl,
        mqtt_url: this.#stack.mqttUrl,
      }),
    );
    const openGateway = this.#options.gateway ? startLocalGateway : findStoppedGateway;
    const gateway = await this.#stack.patiently('the database', () =>
      openGateway(this.#stack, { databaseUrl: stores.databaseUrl, consoleUrl, ingestUrl }),
    );
    const { counted, isOutputLogged } = this.#options;
    const fleet =
      'fleetFolder' in demo ? await startDemoFleet(this.#stack, { ...demo, ingestUrl, stores, counted }) : undefined;
    const origin = publicUrl === undefined ? consoleUrl : new URL(publicUrl).origin;
    const welcome = await this.#stack.patiently('the database', () => createWelcomeUrl(stores, origin, isOutputLogged));
    const mode = await this.#stack.patiently('the database', () => applyPublicPageMode(stores));
    const publicPage = { url: `${origin}/public`, mode };
    await fetchText(consoleUrl);
    this.#startUpkeep(stores);
    const readyAtMs = performance.now();
    const consoleReadyS = Math.round(readyAtMs / 100) / 10;
    return {
      stores,
      ingestUrl,
      alertsUrl,
      origin,
      welcome,
      publicPage,
      consoleReadyS,
      access,
      alerts,
      alertCursor,
      demo,
      fleet,
      gateway,
      readyAtMs,
    };
  }

  #startUpkeep(stores: StackConnections): void {
    const backups = new NightlyBackups(this.#stack, stores);
    const pass = async (signal: AbortSignal): Promise<void> => {
      await this.#stack.supervisor.reportRestarts();
      await keepReserve(this.#stack.settings.TELLTALE_DEV_DIR);
      await backups.pass(signal);
    };
    const loop = new RunLoop({ name: 'upkeep', log: createLogger('start', 'silent'), pauseMs: MINUTE_MS, pass });
    loop.start();
    const closed = new AbortController();
    sendBackNotice(this.#stack, closed.signal).catch(() => undefined);
    this.#stack.onClose({ [Symbol.asyncDispose]: () => Promise.resolve(closed.abort()) });
    this.#stack.onClose({ [Symbol.asyncDispose]: () => loop.close() });
  }

  async #listen(url: string, { anonymous, tokens }: AlertStreamAccess): Promise<AlertListener | undefined> {
    if (anonymous === 'nothing' && tokens === undefined) return undefined;
    const listener = new AlertListener(url);
    this.#stack.onClose(listener);
    await listener.open(tokens && createLocalAlertTokenProvider(tokens, 'start'));
    return listener;
  }

  /** Stops the fleet, waits until its readings are stored and returns the run's totals. */
  async finish(run: StartedRun): Promise<RunSummary> {
    const { lost, ...readings } = (await run.fleet?.stop()) ?? { ...ZERO_READING_COUNTS, rejected: 0 };
    return {
      ...readings,
      alerts: await countRaisedAlerts(run.stores.redisUrl, run.alertCursor),
      delivered: run.alerts?.delivered ?? 0,
      lost,
      console: run.welcome ?? run.origin,
      console_ready_s: run.consoleReadyS,
    };
  }
}

function resolvePathSettings(env: NodeJS.ProcessEnv): Record<string, string> {
  const { values } = readSettingValues(
    Object.keys(env).filter((name) => /^TELLTALE_\w+_PATH$/.test(name)),
    env,
  );
  return Object.fromEntries(Object.entries(values).map(([name, path]) => [name, resolve(path)]));
}

export interface StartedRun {
  readonly stores: StackConnections;
  readonly ingestUrl: string;
  readonly alertsUrl: string;
  /** The console's address for browsers. */
  readonly origin: string;
  /** One-time sign-in link for the first admin; undefined if it would end up in a log. */
  readonly welcome: string | undefined;
  readonly publicPage: { readonly url: string; readonly mode: PublicPageMode };
  readonly consoleReadyS: number;
  readonly access: AlertStreamAccess;
  readonly demo: DemoPlan;
  /** Undefined if the broadcaster only accepts tokens from another issuer. */
  readonly alerts: AlertListener | undefined;
  readonly alertCursor: string;
  readonly fleet: DemoFleet | undefined;
  readonly gateway: LocalGateway | undefined;
  readonly readyAtMs: number;
}
