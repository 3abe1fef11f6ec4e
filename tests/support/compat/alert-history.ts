import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Redis } from 'ioredis';
import pg from 'pg';
import { WebSocket } from 'ws';
import type * as ClientModule from '../../../clients/js/src/index.ts';
import { parseTransition, TRANSITION_FIELD, type Transition } from '../../../contracts/alerts/alert-transition.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { capStatusSchema } from '../../../core/alerts/alert.ts';
import type { StackConnections } from '../../../runtime/settings/environment.ts';
import { auditData } from '../data-audit.ts';
import { eventually } from '../eventually.ts';
import type { TestPlatform } from '../platform.ts';

/** A subscriber that uses the unchanged JavaScript client of a build. */
export class Subscriber implements Disposable {
  readonly cursors: string[] = [];
  readonly gaps: unknown[] = [];
  readonly client: ClientModule.AlertClient;

  /** @param query `?auth=required` for a client before 0.3.0, which sends its token only if the server demands one */
  static async connect(tree: string, platform: TestPlatform, query = ''): Promise<Subscriber> {
    const [url, token] = [platform.alertsUrl + query, platform.createAlertToken];
    const { AlertClient } = (await import(
      pathToFileURL(resolve(tree, 'clients/js/src/index.js')).href
    )) as typeof ClientModule;
    const subscriber = new Subscriber(
      new AlertClient({ url, token, WebSocket, filters: [{ status: capStatusSchema.options }] }),
    );
    await eventually(() => assert.equal(subscriber.client.state, 'live')).catch((error: unknown) => {
      subscriber.client.close();
      throw error;
    });
    return subscriber;
  }

  constructor(client: ClientModule.AlertClient) {
    this.client = client;
    client.on('alert', ({ cursor }) => this.cursors.push(cursor));
    client.on('gap', (gap) => this.gaps.push(gap));
  }

  async receives(transitions: number): Promise<void> {
    const enough = this.cursors.length + transitions;
    await eventually(() => assert.ok(this.cursors.length >= enough, `${transitions} more transitions did not arrive`));
  }

  [Symbol.dispose](): void {
    this.client.close();
  }
}

/** Every transition in the stream is stored, and has reached each subscriber once and in order. */
export async function assertHistoryIsComplete(
  stores: StackConnections,
  subscribers: readonly Subscriber[],
): Promise<void> {
  await auditData(async () => {
    await eventually(async () => {
      const transitions = await loadTransitions(stores.redisUrl);
      assertLifecycles(transitions.values());
      for (const { cursors } of subscribers) assert.deepEqual(cursors, [...transitions.keys()]);
      assert.equal(await countStoredTransitions(stores.databaseUrl), transitions.size);
    });
    for (const { gaps } of subscribers) assert.deepEqual(gaps, []);
  });
}

/** The alert stream, by cursor. */
export async function loadTransitions(redisUrl: string): Promise<ReadonlyMap<string, Transition>> {
  const redis = new Redis(redisUrl);
  const entries = await redis.xrange(redisKeys.alerts, '-', '+');
  redis.disconnect();
  return new Map(
    entries.map(([cursor, fields]) => {
      const transition = parseTransition(fields[fields.indexOf(TRANSITION_FIELD) + 1] ?? '');
      assert.ok(transition !== undefined);
      return [cursor, transition] as const;
    }),
  );
}

/** An alert is cleared before it is raised again, whichever build decided. */
function assertLifecycles(transitions: Iterable<Transition>): void {
  const active = new Map<string, string>();
  for (const { subject, alert_id: id, kind } of transitions) {
    assert.equal(active.get(subject), kind === 'raised' ? undefined : id, `${kind} of ${subject}`);
    if (kind === 'cleared') active.delete(subject);
    else active.set(subject, id);
  }
}

async function countStoredTransitions(databaseUrl: string): Promise<number> {
  const client = new pg.Client({ connectionString: databaseUrl });
  await client.connect();
  try {
    const { rows } = await client.query<{ count: number }>('SELECT count(*)::int AS count FROM alert_transitions');
    return rows[0]?.count ?? 0;
  } finally {
    await client.end();
  }
}
