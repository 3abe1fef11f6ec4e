import { randomBytes } from 'node:crypto';
import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { RELAY_KEY_HEADER, RELAY_MODE_HEADER } from '../../../../contracts/residents/relay.ts';
import { pageSettingsInForceSchema, type PageSettingsInForce } from '../../../../contracts/residents/settings.ts';
import { publishPageSettings } from '../../../../control/residents/settings.ts';
import type { Stores } from '../../../../control/stores.ts';
import type { PublicPageMode } from '../../../../core/residents/audience.ts';
import { awaitWithTimeout } from '../../../../platform/lifecycle/await-with-timeout.ts';
import { UNTIL_COMMIT } from '../../../../platform/lifecycle/solo.ts';
import { stretchable } from '../../../../platform/lifecycle/deadlines.ts';
import { RunLoop } from '../../../../platform/lifecycle/run-loop.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import { readAnonymousAccessReports } from '../../../../platform/redis/anonymous-access.ts';
import { readPageSettings, writePageSettings } from '../../../../platform/redis/resident-settings.ts';
import { Activity } from '../../../../platform/lifecycle/ticks.ts';

const FOLLOW_INTERVAL_MS = 500;
const PUBLISH_INTERVAL_MS = 2000;
/** The API must start while a store hangs. */
const START_WAIT_MS = 1000;

/** The public page's settings in this process. They stay in force while either store is down. */
export class PublicPageSwitch {
  readonly #stores: Stores;
  readonly #isForced: boolean;
  readonly #loops: readonly RunLoop[];
  readonly #use = new Activity();
  #known: PageSettingsInForce | undefined;
  #relayKey = randomBytes(32).toString('base64url');

  /** @param isForced this process's `TELLTALE_API_PUBLIC_PAGE` */
  constructor(stores: Stores, isForced: boolean, log: Logger) {
    this.#stores = stores;
    this.#isForced = isForced;
    const idle = (pauseMs: number) => ({ pauseMs, until: this.#use, doze: UNTIL_COMMIT });
    this.#loops = [
      new RunLoop({
        name: 'follow page settings',
        pauseMs: FOLLOW_INTERVAL_MS,
        idle: idle(1000),
        pass: () => this.#follow(),
        log,
      }),
      new RunLoop({
        name: 'publish page settings',
        pauseMs: PUBLISH_INTERVAL_MS,
        idle: idle(10_000),
        pass: () => this.reload(),
        log,
      }),
    ];
  }

  /** `TELLTALE_API_PUBLIC_PAGE` opens only the replicas that have it. */
  get mode(): PublicPageMode {
    this.#use.note();
    if (this.#isForced) return 'on';
    const { mode = 'off', enabled = false } = this.#known ?? {};
    return mode === 'on' && !enabled ? 'off' : mode;
  }

  get settings(): PageSettingsInForce {
    return { ...(this.#known ?? pageSettingsInForceSchema.parse({})), mode: this.mode };
  }

  /** The headers with which the broadcaster serves a resident. */
  get relayHeaders(): Readonly<Record<string, string>> {
    return { [RELAY_KEY_HEADER]: this.#relayKey, [RELAY_MODE_HEADER]: this.mode };
  }

  async start(): Promise<void> {
    const loading = this.#follow().then(() => this.reload());
    await awaitWithTimeout(stretchable(START_WAIT_MS), loading).catch(() => undefined);
    for (const loop of this.#loops) loop.start();
  }

  async close(): Promise<void> {
    await Promise.all(this.#loops.map((loop) => loop.close()));
  }

  /** Applies the stored settings now, and returns them with the mode of the whole installation. */
  async reload(): Promise<PageSettingsInForce> {
    const reports = await readAnonymousAccessReports(this.#stores.redis);
    const isForced = this.#isForced || reports.some((report) => report.service === 'api' && report.public_page);
    const settings = await publishPageSettings(this.#stores, isForced);
    await this.#follow();
    return settings;
  }

  /** Needs no database: if Redis has lost its data, it gets back what this process knows. */
  async #follow(): Promise<void> {
    const { redis } = this.#stores;
    const [published, key] = await Promise.all([readPageSettings(redis), redis.get(redisKeys.residentRelayKey)]);
    this.#known = published ?? this.#known;
    if (this.#isForced && published?.mode !== 'on') await writePageSettings(redis, { ...this.settings, forced: true });
    else if (published === undefined && this.#known !== undefined) await writePageSettings(redis, this.#known);
    if (key === null) await redis.set(redisKeys.residentRelayKey, this.#relayKey, 'NX');
    else this.#relayKey = key;
  }
}
