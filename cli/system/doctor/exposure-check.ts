import type { PageSettingsInForce } from '../../../contracts/residents/settings.ts';
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { readAnonymousAccessReports, type AnonymousAccessConfig } from '../../../platform/redis/anonymous-access.ts';
import { readRules } from '../../../platform/redis/read-projection.ts';
import { readPageSettings } from '../../../platform/redis/resident-settings.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { okFinding, warningFinding, type DoctorFinding } from './doctor-finding.ts';

const LOOPBACK = /^(127\.[\d.]+|::1|localhost)$/;
const SET_KEYS = 'set TELLTALE_BROADCASTER_JWKS_PATH';

/**
 * Reports what anonymous clients can access, according to the running services, whose settings may differ from this
 * shell's.
 */
export async function checkExposure(redisUrl: string | undefined): Promise<readonly DoctorFinding[]> {
  if (redisUrl === undefined) return [];
  const read = await withRedis(redisUrl, (redis) =>
    Promise.all([readAnonymousAccessReports(redis), readRules(redis), readPageSettings(redis)]),
  ).catch(() => undefined);
  if (read === undefined)
    return [warningFinding('exposure', 'cannot read what the services expose', 'check Redis and its ACL')];
  const [exposures, rules, page] = read;
  const ids = [...rules.values()]
    .filter(isEarthquakeRule)
    .map(({ id }) => id)
    .sort();
  const earthquakes = `earthquakes without device data (${ids.length === 0 ? 'no earthquake rule is enabled' : `rules: ${ids.join(', ')}`})`;
  const findings = exposures.map((exposure) => describe(exposure, earthquakes, page));
  if (!exposures.some(({ service }) => service === 'broadcaster')) {
    findings.push(okFinding('exposure', 'public access to alerts is unknown: no broadcaster is running'));
  }
  // Replicas of a service report identical findings; deduplicate them.
  return [...new Map(findings.map((finding) => [finding.found, finding])).values()];
}

function describe(
  exposure: AnonymousAccessConfig,
  earthquakes: string,
  page: PageSettingsInForce | undefined,
): DoctorFinding {
  const where = `${exposure.service} on ${exposure.host} port ${exposure.port}`;
  if (exposure.service === 'api') {
    const isOn = exposure.public_page || page?.enabled === true;
    const otherwise = page?.mode === 'demo' ? "shows anyone the demo's earthquakes, but no real ones" : 'is off';
    return okFinding('exposure', `${where}: the public page ${isOn ? `shows anyone ${earthquakes}` : otherwise}`);
  }
  if (exposure.mode === false) return okFinding('exposure', `${where}: every alert needs a token`);
  if (exposure.mode === 'earthquakes') {
    const found = `${where}: clients without a token get only ${earthquakes}`;
    return exposure.verifies_tokens
      ? okFinding('exposure', found)
      : warningFinding('exposure', `${found}, and so do token holders and the console's live updates`, SET_KEYS);
  }
  const found = `${where}: clients without a token get every alert, with device ids, exact positions and readings`;
  if (!LOOPBACK.test(exposure.host)) {
    return warningFinding(
      'exposure',
      found,
      `unless you intend that, ${SET_KEYS} and TELLTALE_BROADCASTER_PUBLIC=earthquakes`,
    );
  }
  return exposure.verifies_tokens
    ? okFinding('exposure', `${found} (loopback only, unless a proxy forwards to it)`)
    : warningFinding('exposure', `${found}, and so do console users who are limited to zones`, SET_KEYS);
}
