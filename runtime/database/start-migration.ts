import { setTimeout as delay } from 'node:timers/promises';
import { WAITING_NOTICE } from '../../platform/postgres/migration-retry.ts';
import { hasBrokerLoginFiles } from '../servers/broker.ts';
import { shouldStartBroker } from '../servers/starts-broker.ts';
import type { StackSettings } from '../settings/settings.ts';
import { toConnectableUrl } from '../settings/urls.ts';
import { findDatabaseUnreachableReason } from './database-outage.ts';

const DATABASE_RETRY_MS = 1000;
const DATABASE_ADVICE = 'Check the host and the port in DATABASE_URL, and that the server runs.';

interface StartMigrationOptions {
  readonly settings: StackSettings;
  readonly databaseUrl: string;
  /** Runs the migration program to its end. */
  readonly migrate: (onLine?: (line: string) => void) => Promise<unknown>;
  readonly print: (line: string) => void;
  readonly isClosing: () => boolean;
}

/** Migrates the database during a start: before the services if it can, and otherwise while they run. */
export class StartMigration {
  readonly #options: StartMigrationOptions;
  #outage: string | undefined;

  constructor(options: StartMigrationOptions) {
    this.#options = options;
  }

  /** Why the database is unreachable, while the services run without it. */
  get outage(): string | undefined {
    return this.#outage;
  }

  /** Returns true if the database is down or locked and the services start first: alerts and notifications do not need it. */
  async runOrDefer(): Promise<boolean> {
    const { settings, print } = this.#options;
    const { DATABASE_URL: url, TELLTALE_DEV_DIR: folder } = settings;
    const outage = url === undefined ? undefined : await findDatabaseUnreachableReason(url);
    // On a first start, the broker has no login files to fall back on.
    const canDefer = !shouldStartBroker(settings) || hasBrokerLoginFiles(folder);
    if (outage === undefined) return await this.#runUnlessLocked(canDefer);
    const warning = `The database at DATABASE_URL is unreachable (${outage}).`;
    if (!canDefer) {
      print(`${warning} Waiting for it, because the first start needs it. ${DATABASE_ADVICE}`);
      await this.runWhenReachable();
      return false;
    }
    this.#outage = outage;
    const { ingest, broadcaster } = settings.services;
    print(
      [
        `${warning} Starting without it: alerts and notifications run, the console waits for the database.`,
        `${DATABASE_ADVICE} The console's address follows once it answers.`,
        `  telemetry  POST ${toConnectableUrl('http', ingest)}/v1/telemetry`,
        `  alerts     ${toConnectableUrl('ws', broadcaster)}/ws/alerts`,
      ].join('\n'),
    );
    return true;
  }

  /** Returns true once the migration has to wait. It keeps running, and the deferred one queues behind it. */
  #runUnlessLocked(canDefer: boolean): Promise<boolean> {
    const { migrate, print } = this.#options;
    return new Promise((resolve, reject) => {
      migrate((line) => {
        if (!line.startsWith(WAITING_NOTICE)) return;
        print(canDefer ? `${line} Alerts and notifications do not wait for it.` : line);
        if (canDefer) resolve(true);
      }).then(() => resolve(false), reject);
    });
  }

  async runWhenReachable(): Promise<void> {
    const { databaseUrl, migrate, print, isClosing } = this.#options;
    const isDown = async (): Promise<boolean> => (await findDatabaseUnreachableReason(databaseUrl)) !== undefined;
    for (;;) {
      while (!isClosing() && (await isDown())) await delay(DATABASE_RETRY_MS);
      try {
        await migrate();
        this.#outage = undefined;
        print('The database is available and migrated.');
        return;
      } catch (error) {
        // A second outage during the migration must not stop the running services.
        if (isClosing() || !(await isDown())) throw error;
      }
    }
  }
}
