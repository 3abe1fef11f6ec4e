import { dataFolderOf, mergeSettingsFile, saveSetting } from '../platform/config/settings-file.ts';
import { RESTART_SIGNAL } from '../platform/lifecycle/supervisor.ts';
import { findLanOverride, withLanDefaults } from './settings/lan-access.ts';

export interface RunControl {
  readonly lanOverride: string | undefined;
  /** Whether a failure of this start leads back to the previous settings, instead of ending Telltale. */
  readonly isTrial: boolean;
  /** Call once the platform is ready. Resolves when the console asks for a restart. */
  readonly untilRestart: () => Promise<'restart'>;
}

function replaceEnvironment(env: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(process.env)) if (!(name in env)) Reflect.deleteProperty(process.env, name);
  Object.assign(process.env, env);
}

/**
 * Puts the settings into `process.env` and calls `run`, again for each restart that the console asks for. If the
 * platform does not start with the new settings, it returns to the previous ones, so that alerts go on.
 */
export async function runWithRestarts(run: (control: RunControl) => Promise<number | 'restart'>): Promise<number> {
  const given = { ...process.env };
  let request = Promise.withResolvers<'restart'>();
  process.on(RESTART_SIGNAL, () => request.resolve('restart'));
  const runWith = (merged: NodeJS.ProcessEnv, onReady?: () => void) => {
    request = Promise.withResolvers();
    replaceEnvironment(withLanDefaults(merged));
    const untilRestart = () => {
      onReady?.();
      return request.promise;
    };
    return run({ lanOverride: findLanOverride(given, merged), isTrial: onReady !== undefined, untilRestart });
  };

  let working = mergeSettingsFile(given);
  let outcome = await runWith(working);
  while (outcome === 'restart') {
    const previous = working;
    try {
      const next = mergeSettingsFile(given);
      outcome = await runWith(next, () => (working = next));
    } catch (error) {
      if (working !== previous) throw error;
      console.error(`${error instanceof Error ? error.message : String(error)}\nReturning to the previous settings.`);
      await saveSetting(dataFolderOf(given), 'TELLTALE_DEV_LAN_HOST', previous['TELLTALE_DEV_LAN_HOST']);
      outcome = await runWith(previous);
    }
  }
  return outcome;
}
