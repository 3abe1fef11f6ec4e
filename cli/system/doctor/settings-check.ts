import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SERVICES } from '../../../contracts/services.ts';
import { isConfigError } from '../../../platform/config/load-config.ts';
import type { EnvironmentVariables } from '../../../platform/config/read-values.ts';
import {
  dataFolderOf,
  hashSettingsFile,
  readSettingsFile,
  settingsFilePath,
} from '../../../platform/config/settings-file.ts';
import { explainIgnoredDotenv } from '../../../platform/config/dotenv-warning.ts';
import { isProcessAlive } from '../../../platform/lifecycle/is-alive.ts';
import { configurations } from '../../../services/configurations.ts';
import type { StoreUrls } from '../../stores/find-stores.ts';
import { checkConfiguredFiles } from './files-check.ts';
import { okFinding, problemFinding, warningFinding, type DoctorFinding } from './doctor-finding.ts';

const SETTINGS_REFERENCE = 'see docs/configuration.md';
/** Placeholder URLs that satisfy validation. Other checks cover the real store URLs. */
const PLACEHOLDER_URLS = { REDIS_URL: 'redis://127.0.0.1', DATABASE_URL: 'postgres://127.0.0.1' };

/** Placeholder for the key ring that `npm start` generates itself. */
const GENERATED_BY_START = { TELLTALE_API_KEY_RING: 'made' };

/** A pod has only its own service's settings, so the absence of others means nothing. */
export const isInPod = (environment: EnvironmentVariables): boolean => 'KUBERNETES_SERVICE_HOST' in environment;

/** Checks the settings of the running `npm start` installation if there is one, or else this command's environment. */
export function checkSettings(environment: EnvironmentVariables, stores: StoreUrls): readonly DoctorFinding[] {
  const { running } = stores;
  if (running?.settings === undefined || !isProcessAlive(running.pid)) return validateSettings(environment, stores);
  const files = checkConfiguredFiles(running.settings.paths);
  const findings = files.length === 0 ? [okFinding('settings', 'the running services accepted their settings')] : files;
  const folder = dataFolderOf(environment);
  if (hashSettingsFile(folder) === running.settings.file_digest) return findings;
  const pending = validateSettings({ ...readSettingsFile(folder), TELLTALE_DEV_DIR: folder }, stores);
  return [
    ...findings,
    warningFinding(
      'settings',
      `${settingsFilePath(folder)} has changed since the start`,
      'restart "telltale start" to apply it',
    ),
    ...pending.filter(({ level }) => level !== 'ok'),
  ];
}

function validateSettings(environment: EnvironmentVariables, stores: StoreUrls): readonly DoctorFinding[] {
  const complete = completeEnvironment(environment, stores);
  const findings = new Map<string, DoctorFinding>();
  for (const { name, load } of configurations) {
    // The API, jobs and notifier services are optional and may run on another machine.
    if (SERVICES[name].plane === 'people' && !hasSettings(environment, SERVICES[name].settingsPrefix)) continue;
    for (const text of problemsOf(() => load(complete))) {
      // Each service may have its own environment, so missing broadcaster settings here are only a warning.
      const isElsewhere =
        text.startsWith('no client could subscribe') && !hasSettings(environment, 'TELLTALE_BROADCASTER_');
      if (isElsewhere && isInPod(environment)) continue;
      // Report an unknown setting once, preferring the message that includes a suggestion.
      const [key = text] = /^\w+(?=: no such setting)/.exec(text) ?? [];
      if (!findings.has(key) || text.includes('did you mean')) findings.set(key, describe(text, name, isElsewhere));
    }
  }
  const checked = isInPod(environment) ? "this pod's settings are valid" : 'every service starts with these settings';
  const all = [...findings.values(), ...checkConfiguredFiles(complete)];
  const unread = explainIgnoredDotenv();
  const notes = unread === undefined ? [] : [okFinding('settings', unread)];
  return [...(all.length === 0 ? [okFinding('settings', checked)] : all), ...notes];
}

function completeEnvironment(
  environment: EnvironmentVariables,
  { running, databaseUrl, redisUrl }: StoreUrls,
): EnvironmentVariables {
  const {
    REDIS_URL: _redis,
    DATABASE_URL: _database,
    REDIS_URL_FILE: _r,
    DATABASE_URL_FILE: _d,
    ...rest
  } = environment;
  // Mirrors the defaults of `npm start`, which is the only reader of the settings file.
  const folder = dataFolderOf(environment);
  const isNpmStart = running !== undefined || existsSync(settingsFilePath(folder));
  const hasDefaultAccess = isNpmStart && !hasSettings(environment, 'TELLTALE_BROADCASTER_JWKS_PATH');
  const jwksPath = join(folder, 'tokens', 'jwks.json');
  return {
    ...(hasDefaultAccess && { TELLTALE_BROADCASTER_PUBLIC: 'earthquakes' }),
    ...(hasDefaultAccess && existsSync(jwksPath) && { TELLTALE_BROADCASTER_JWKS_PATH: jwksPath }),
    ...(isNpmStart && !hasSettings(environment, 'TELLTALE_API_KEY_RING') && GENERATED_BY_START),
    ...rest,
    REDIS_URL: redisUrl ?? PLACEHOLDER_URLS.REDIS_URL,
    DATABASE_URL: databaseUrl ?? PLACEHOLDER_URLS.DATABASE_URL,
  };
}

function problemsOf(load: () => unknown): readonly string[] {
  try {
    load();
    return [];
  } catch (error) {
    if (isConfigError(error)) return error.problems;
    throw error;
  }
}

function describe(text: string, service: string, isElsewhere: boolean): DoctorFinding {
  const [, found, fix] = /^(no client could subscribe): (.*)$/.exec(text) ?? [];
  if (found !== undefined && fix !== undefined) {
    return isElsewhere
      ? warningFinding('settings', `the settings of the broadcaster are not here, and with none ${found}`, fix)
      : problemFinding('settings', `broadcaster: ${found}`, fix);
  }
  const [, unknown, hint = ''] = /^(\w+): no such setting(?:; (did you mean \w+\?))?$/.exec(text) ?? [];
  if (unknown !== undefined) {
    return problemFinding(
      'settings',
      `${unknown} is not a setting of any service`,
      `${hint} Correct its name or remove it; ${SETTINGS_REFERENCE}`.trim(),
    );
  }
  return problemFinding('settings', `${service}: ${text}`, `correct it; ${SETTINGS_REFERENCE}`);
}

function hasSettings(environment: EnvironmentVariables, prefix: string): boolean {
  return Object.entries(environment).some(([name, value]) => name.startsWith(prefix) && value !== '');
}
