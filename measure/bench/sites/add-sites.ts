import type { Pool } from 'pg';
import { SYSTEM_ACTOR } from '../../../control/actor.ts';
import { insertRuleVersions } from '../../../control/alerting/rules/write-rules.ts';
import { changeRegistry } from '../../../control/change-registry.ts';
import { planLimit, type LimitRequest } from '../../../core/detection/rules/plan-limits.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { successResult } from '../../../core/result.ts';
import { valueOf } from '../../../testbed/registry/control.ts';

export const SITES = 500;

export const siteIdOf = (index: number): string => `building-${index}`;

function limitFor(id: string, target: Pick<LimitRequest, 'site' | 'device'>) {
  const request = { metric: 'temperature', below: 2, above: 8, unit: 'Cel', ...target };
  const context = { id: `limit-${id}`, own: undefined, replaced: undefined, overrides: [], language: 'en' } as const;
  return ruleSchema.parse({ ...planLimit(request, context), version: 1 });
}

/** Spreads the devices over sites, and sets limits for all, for each site and for the first devices. Returns the registry version. */
export async function addSitesAndLimits(
  database: Pool,
  devices: readonly string[],
  exceptions: number,
): Promise<string> {
  const sites = Array.from({ length: SITES }, (_, index) => siteIdOf(index));
  const limits = [
    limitFor('all', {}),
    ...sites.map((site) => limitFor(site, { site })),
    ...devices.slice(0, exceptions).map((device) => limitFor(device, { device })),
  ];
  const changed = await changeRegistry({ database }, SYSTEM_ACTOR, { needs: 'admin' }, async (client, version) => {
    await client.query(
      `INSERT INTO zones (id, name, area, is_site, registry_version)
       SELECT id, id, ST_GeomFromText('MULTIPOLYGON EMPTY', 4326), true, $2 FROM unnest($1::text[]) id`,
      [sites, version],
    );
    await client.query(
      `UPDATE devices d SET site = given.site, registry_version = $3
       FROM unnest($1::text[], $2::text[]) AS given (id, site) WHERE d.id = given.id`,
      [devices, devices.map((_, index) => siteIdOf(index % SITES)), version],
    );
    return successResult({
      result: {},
      audit: valueOf(await insertRuleVersions(client, SYSTEM_ACTOR, limits, version)),
    });
  });
  return valueOf(changed).registryVersion;
}
