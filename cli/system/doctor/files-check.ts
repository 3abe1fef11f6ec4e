import { readFileSync } from 'node:fs';
import { readSettingValues, type EnvironmentVariables } from '../../../platform/config/read-values.ts';
import { readJwksFile } from '../../../platform/crypto/jwks-file.ts';
import { explainFileReadError } from '../../../platform/files/read-text-file.ts';
import { GEOIP_DATABASE_HINT, parseGeoIpDatabase } from '../../../platform/geoip/geoip-database.ts';
import { validateTlsFiles } from '../../../platform/http/tls-files.ts';
import { StartupError } from '../../../platform/lifecycle/startup-error.ts';
import { configurations } from '../../../services/configurations.ts';
import { requireCompleteTls, tlsFilesFromSettings } from '../../../services/ingest/config.ts';
import { problemFinding, warningFinding, type DoctorFinding } from './doctor-finding.ts';

/** Settings ending in `_PATH` name a file. `_FILE` variants are already read when settings are loaded. */
const PATH_SUFFIX = /_PATH$/;
const PATH_SETTINGS = configurations
  .flatMap(({ settings }) => Object.keys(settings))
  .filter((name) => PATH_SUFFIX.test(name));
const JWKS = 'TELLTALE_BROADCASTER_JWKS_PATH';
const JWKS_FIX = '"telltale token" creates one and prints its path';
const GEOIP = 'TELLTALE_API_GEOIP_PATH';
const TLS = /^TELLTALE_INGEST_TLS_/;
const CERT = 'TELLTALE_INGEST_TLS_CERT_PATH';

export function checkConfiguredFiles(environment: EnvironmentVariables): readonly DoctorFinding[] {
  const { values } = readSettingValues(PATH_SETTINGS, environment);
  const unreadable = new Map<string, DoctorFinding>();
  for (const [setting, path] of Object.entries(values)) {
    const finding = checkReadable(setting, path);
    if (finding !== undefined) unreadable.set(setting, finding);
  }
  const jwksPath = values[JWKS];
  const geoIpPath = values[GEOIP];
  const isTlsReadable = ![...unreadable.keys()].some((setting) => TLS.test(setting));
  return [
    ...unreadable.values(),
    ...(jwksPath === undefined || unreadable.has(JWKS) ? [] : checkJwks(jwksPath)),
    ...(geoIpPath === undefined || unreadable.has(GEOIP) ? [] : checkGeoIp(geoIpPath)),
    ...(isTlsReadable ? checkTls(values) : []),
  ];
}

function checkReadable(setting: string, path: string): DoctorFinding | undefined {
  try {
    readFileSync(path);
    return undefined;
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    const make = setting === JWKS ? `; ${JWKS_FIX}` : '';
    if (code === 'ENOENT') {
      return problemFinding(
        'settings',
        `${setting}: there is no file ${path}`,
        `create it, or correct ${setting}${make}`,
      );
    }
    return problemFinding(
      'settings',
      `${setting}: ${path} cannot be read (${explainFileReadError(error)})`,
      `make it readable by the service user, or correct ${setting}`,
    );
  }
}

function checkJwks(path: string): readonly DoctorFinding[] {
  try {
    readJwksFile(path);
    return [];
  } catch (error) {
    const found = `${JWKS}: ${path} is not a JWKS of P-256 keys with a kid each (${messageOf(error)})`;
    return [problemFinding('settings', found, `correct ${JWKS} or the file; ${JWKS_FIX}`)];
  }
}

function checkGeoIp(path: string): readonly DoctorFinding[] {
  const parsed = parseGeoIpDatabase(readFileSync(path));
  if (!parsed.ok) return [problemFinding('settings', `${GEOIP}: ${path} ${parsed.error}`, GEOIP_DATABASE_HINT)];
  const gap = parsed.value.warning;
  return gap === undefined ? [] : [warningFinding('settings', `${GEOIP}: ${path} ${gap}`, GEOIP_DATABASE_HINT)];
}

function checkTls(values: Readonly<Record<string, string>>): readonly DoctorFinding[] {
  try {
    const files = requireCompleteTls(tlsFilesFromSettings(values));
    const unusable = files && validateTlsFiles(files);
    if (unusable === undefined) return [];
    return [
      problemFinding(
        'settings',
        `${CERT} and related settings: the TLS files cannot be used: ${unusable}`,
        'provide a certificate and its key as PEM files; ingest cannot start until then',
      ),
    ];
  } catch (error) {
    if (!(error instanceof StartupError)) throw error;
    return [
      problemFinding('settings', `ingest: ${CERT} and TELLTALE_INGEST_TLS_KEY_PATH must both be set`, error.message),
    ];
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
