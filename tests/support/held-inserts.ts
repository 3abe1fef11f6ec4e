import assert from 'node:assert/strict';
import pg from 'pg';
import { eventually } from './eventually.ts';

const READINGS = `relation IN ('readings'::regclass, 'chunks'::regclass)`;
/** Of the lock that those wait for who commit. */
const KEY = 7_001_001;
const COMMIT = `locktype = 'advisory' AND objid = ${KEY}`;

/** Keeps those who store readings waiting: a moment to kill at, where chance would have to find it. */
export class HeldInserts {
  readonly #client: pg.Client;
  readonly #waiting: string;
  readonly #tidyUp: string | undefined;

  constructor(client: pg.Client, lock: string, tidyUp?: string) {
    this.#client = client;
    this.#waiting = `SELECT pid FROM pg_locks
      WHERE database = (SELECT oid FROM pg_database WHERE datname = current_database()) AND ${lock} AND NOT granted`;
    this.#tidyUp = tidyUp;
  }

  /** Resolves when one is in the database and waits. */
  async oneWaits(): Promise<void> {
    await eventually(async () =>
      assert.ok(((await this.#client.query(this.#waiting)).rowCount ?? 0) > 0, 'none waits'),
    );
  }

  /** What waits never happens, as in a crash of the database's side of it. */
  async discard(): Promise<void> {
    await this.#client.query(`SELECT pg_terminate_backend(pid, 5000) FROM (${this.#waiting}) AS waiting`);
    await this.release();
  }

  /** What waits goes on, whether or not its client still lives. */
  async release(): Promise<void> {
    await this.#client.query('COMMIT');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#tidyUp !== undefined) {
      await this.release();
      await this.#client.query(this.#tidyUp);
    }
    await this.#client.end();
  }
}

async function connect(databaseUrl: string): Promise<pg.Client> {
  const client = new pg.Client({ connectionString: databaseUrl });
  await client.connect();
  return client;
}

/** Before the first row. */
export async function holdInserts(databaseUrl: string): Promise<HeldInserts> {
  const client = await connect(databaseUrl);
  await client.query('BEGIN');
  await client.query('LOCK TABLE readings, chunks IN SHARE MODE');
  return new HeldInserts(client, READINGS);
}

/** When everything is written and the database has been told to keep it: it will, whatever becomes of whoever said so. */
export async function holdCommits(databaseUrl: string): Promise<HeldInserts> {
  const client = await connect(databaseUrl);
  await client.query(`
    CREATE FUNCTION wait_at_commit() RETURNS trigger LANGUAGE plpgsql AS
      $$ BEGIN PERFORM pg_advisory_xact_lock_shared(${KEY}); RETURN NULL; END $$;
    CREATE CONSTRAINT TRIGGER wait_at_commit AFTER INSERT OR UPDATE ON readings_hour
      DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION wait_at_commit()`);
  await client.query('BEGIN');
  await client.query(`SELECT pg_advisory_xact_lock(${KEY})`);
  return new HeldInserts(client, COMMIT, 'DROP FUNCTION wait_at_commit CASCADE');
}
