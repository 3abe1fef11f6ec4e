import { copySceneDatabase } from '../../../testbed/scenes/scene-database.ts';
import { restoreSceneKeys, saveSceneKeys } from '../../../testbed/scenes/scene-redis.ts';
import { countStart } from '../file-account.ts';
import { requireVariable } from '../require-variable.ts';
import { withOwnSequence } from '../seeded.ts';
import { openWorkerStores, type WorkerStores } from '../worker-stores.ts';

/** Encrypts the personal data in scenes. */
export const SCENE_KEY_RING = `scene:${Buffer.alloc(32, 1).toString('base64')}`;

/** A prepared state, built once per run through real operations. */
export interface Scene {
  readonly name: string;
  /** Fills empty stores, and stops whatever it has started. */
  readonly build: (stores: WorkerStores) => Promise<void>;
}

/** Opens a private copy of the scene's database and Redis keys. */
export async function openScene({ name, build }: Scene): Promise<WorkerStores> {
  const url = await countStart('scenes', () =>
    copySceneDatabase({
      serverUrl: requireVariable('TELLTALE_TEST_POSTGRES'),
      template: requireVariable('TELLTALE_TEST_TEMPLATE'),
      scene: name,
      build: async (databaseUrl) => {
        await using original = await openWorkerStores(databaseUrl);
        // Whichever file builds the scene, neither its ids nor the scene's change.
        await withOwnSequence(`scene ${name}`, () => build(original));
        await saveSceneKeys(original);
      },
    }),
  );
  const stores = await openWorkerStores(url);
  await restoreSceneKeys(stores);
  return stores;
}
