import type { Pool } from 'pg';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { LateEarthquakeLoop } from '../late-earthquakes/late-earthquake-loop.ts';
import { TriggerAssociationLoop, type TriggerAssociationOptions } from '../associate/associate-loop.ts';

const IDLE_BLOCK_MS = 1500;

export type AssociationCalls = ReturnType<typeof createAssociation>['calls'];

/** Creates the live and the late search for quorums. They share a publisher, so that neither repeats the other's past alert. */
export function createAssociation(options: TriggerAssociationOptions, database: Pool) {
  const { redis, registry, shardCount } = options;
  const live = new TriggerAssociationLoop({ ...options, idleBlockMs: IDLE_BLOCK_MS });
  const { publisher } = live;
  const shards = Array.from({ length: shardCount }, (_, shard) => shard);
  const late = new LateEarthquakeLoop({ redis, database, shards, registry, publisher });
  const calls = {
    /** Returns the lag in seconds. */
    associate: (token: number, stop: AbortSignal) => live.pass(token, stop).then(() => live.lagSeconds),
    findLate: async (_: undefined, stop: AbortSignal) => {
      if (!live.isLagging) await late.pass(stop);
    },
    setLagging: (isLagging: boolean) => void (live.isLagging = isLagging),
    checkpoint: () => live.checkpoint(),
    loadRules: async () => {
      await registry.rules();
    },
    clearRegistry: () => registry.clear(),
    setDrill: (drill: Transition | undefined) => void (publisher.drill.running = drill),
  };
  return { publisher, calls, isLagging: () => live.isLagging };
}
