import { randomBytes } from 'node:crypto';
import pg from 'pg';

export interface SceneDatabaseOptions {
  /** An administrator's URL of the PostgreSQL server that holds the scenes. */
  readonly serverUrl: string;
  /** The migrated, empty database from which a scene is built. */
  readonly template: string;
  readonly scene: string;
  /** Fills the database, and closes its connections. */
  readonly build: (databaseUrl: string) => Promise<void>;
}

/**
 * Returns the URL of a new copy of a scene's database. The first caller on a server builds the scene, while other
 * processes wait for it.
 */
export async function copySceneDatabase({ serverUrl, template, scene, build }: SceneDatabaseOptions): Promise<string> {
  const admin = new pg.Client({ connectionString: serverUrl });
  await admin.connect();
  const original = `scene ${scene}`;
  const urlOf = (name: string): string => new URL(name, serverUrl).href;
  const copyOf = async (source: string): Promise<string> => {
    const name = `test_${randomBytes(8).toString('hex')}`;
    await admin.query(`CREATE DATABASE ${name} TEMPLATE ${pg.escapeIdentifier(source)} STRATEGY FILE_COPY`);
    return name;
  };
  try {
    await admin.query('SELECT pg_advisory_lock(hashtext($1))', [original]);
    const { rowCount } = await admin.query('SELECT FROM pg_database WHERE datname = $1', [original]);
    if (rowCount === 0) {
      const draft = await copyOf(template);
      await build(urlOf(draft));
      // Renamed last, so that a failed build leaves no scene.
      await admin.query(`ALTER DATABASE ${draft} RENAME TO ${pg.escapeIdentifier(original)}`);
    }
    return urlOf(await copyOf(original));
  } finally {
    await admin.end();
  }
}
