import { isEarthquakeRule } from '../../../core/alerts/earthquake.ts';
import { readExposures, type Exposure } from '../../../platform/redis/exposure.ts';
import { readRules } from '../../../platform/redis/read-projection.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { ok, warning, type Finding } from './finding.ts';

const LOOPBACK = /^(127\.[\d.]+|::1|localhost)$/;
const SET_KEYS = 'set TELLTALE_BROADCASTER_JWKS_PATH';

/**
 * Reports what anonymous clients can access, according to the running services, whose settings may differ from this
 * shell's.
 */
export async function checkExposure(redisUrl: string | undefined): Promise<readonly Finding[]> {
  if (redisUrl === undefined) return [];
  const read = await withRedis(redisUrl, (redis) => Promise.all([readExposures(redis), readRules(redis)])).catch(
    () => undefined,
  );
  if (read === undefined)
    return [warning('exposure', 'cannot read what the services expose', 'check Redis and its ACL')];
  const [exposures, rules] = read;
  const ids = [...rules.values()]
    .filter(isEarthquakeRule)
    .map(({ id }) => id)
    .sort();
  const earthquakes = `earthquakes without device data (${ids.length === 0 ? 'no earthquake rule is enabled' : `rules: ${ids.join(', ')}`})`;
  const findings = exposures.map((exposure) => describe(exposure, earthquakes));
  if (!exposures.some(({ service }) => service === 'broadcaster')) {
    findings.push(
      ok('exposure', 'public access to alerts is unknown: no broadcaster is running, or only an older version'),
    );
  }
  // Replicas of a service report identical findings; deduplicate them.
  return [...new Map(findings.map((finding) => [finding.found, finding])).values()];
}

function describe(exposure: Exposure, earthquakes: string): Finding {
  const where = `${exposure.service} on ${exposure.host} port ${exposure.port}`;
  if (exposure.service === 'api') {
    return ok(
      'exposure',
      `${where}: the public page ${exposure.public_page ? `shows anyone ${earthquakes}` : 'is off'}`,
    );
  }
  if (exposure.mode === false) return ok('exposure', `${where}: every alert needs a token`);
  if (exposure.mode === 'earthquakes') {
    const found = `${where}: clients without a token get only ${earthquakes}`;
    return exposure.verifies_tokens
      ? ok('exposure', found)
      : warning('exposure', `${found}, and so do token holders and the console's live updates`, SET_KEYS);
  }
  const found = `${where}: clients without a token get every alert, with device ids, exact positions and readings`;
  if (!LOOPBACK.test(exposure.host)) {
    return warning(
      'exposure',
      found,
      `unless you intend that, ${SET_KEYS} and TELLTALE_BROADCASTER_PUBLIC=earthquakes`,
    );
  }
  return exposure.verifies_tokens
    ? ok('exposure', `${found} (loopback only, unless a proxy forwards to it)`)
    : warning('exposure', `${found}, and so do console users who are limited to zones`, SET_KEYS);
}
