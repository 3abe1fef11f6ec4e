import assert from 'node:assert/strict';
import { SERVICES, type ServiceDescriptor, type ServiceName } from '../../../contracts/services.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { DATA_PLANE_SERVICES } from '../../../testbed/stack/data-plane.ts';
import { assertNoStack } from '../../support/assert-nothing-unusual.ts';
import type { TestPlatform } from '../../support/platform.ts';
import { startProgram } from '../../support/process.ts';

interface PortCase {
  readonly service: ServiceName;
  readonly variable: string;
  readonly other?: string;
}

const services = Object.values<ServiceDescriptor>(SERVICES).filter(({ name }) => DATA_PLANE_SERVICES.includes(name));
export const PORT_CASES = services.flatMap(({ name: service, settingsPrefix, port }): PortCase[] => {
  const [variable, admin] = [`${settingsPrefix}PORT`, `${settingsPrefix}ADMIN_PORT`];
  return port === undefined
    ? [{ service, variable: admin }]
    : [
        { service, variable, other: admin },
        { service, variable: admin, other: variable },
      ];
});

export async function startOnTakenPort(platform: TestPlatform, { service, variable, other }: PortCase): Promise<void> {
  const settings = platform.settingsOf(service);
  const ownPort = other === undefined ? {} : { [other]: String(await findFreePort()) };
  await using second = await startProgram(`services/${service}/main.js`, [], { ...settings, ...ownPort });
  const status = await second.running.exited;
  assert.deepEqual(status, { code: 1, signal: null });
  const lines = second.running.lastLines(Infinity);
  const refusal = lines.find((line) => line.includes('"level":60')) ?? '';
  assert.match(refusal, new RegExp(`\\b${settings[variable] ?? 'no port'}\\b`));
  assert.match(refusal, new RegExp(`\\b${variable}\\b`));
  assertNoStack(service, lines);
  assert.equal((await fetch(`${platform.service(service).adminUrl}/readyz`)).status, 200);
}
