import type { Pool } from 'pg';
import type { z } from 'zod';
import { deviceUpdateSchema } from '../../contracts/operations/device.ts';
import { newEnrolmentTokenSchema } from '../../contracts/operations/enrolment.ts';
import type { RegistryWriteResult } from '../../control/change-registry.ts';
import { revokeApiKey, rotateApiKey } from '../../control/fleet/credentials/change-api-keys.ts';
import { updateDevice, disableDevice, enableDevice, retireDevice } from '../../control/fleet/devices/change-device.ts';
import { registerDevices, type DeviceRegistration } from '../../control/fleet/devices/register-devices.ts';
import { issueEnrolmentToken } from '../../control/fleet/enrolment/create-enrolment-token.ts';
import { revokeKey } from '../../control/fleet/credentials/change-keys.ts';
import { parseInput, type Outcome } from '../../control/outcome.ts';
import { applyRules } from '../../control/alerting/rules/apply-rules.ts';
import type { Rule } from '../../core/detection/rules/rule.ts';
import { ADMIN, valueOf } from './control.ts';

export type EnrolmentTokenInput = z.input<typeof newEnrolmentTokenSchema>;

/** Changes the registry as an operator with every right. Each change answers the version that readers of the projection wait for. */
export class Registry {
  readonly #stores: { readonly database: Pool };

  constructor(database: Pool) {
    this.#stores = { database };
  }

  async registerDevices(devices: readonly DeviceRegistration[]): Promise<string> {
    return versionOf(await registerDevices(this.#stores, ADMIN, devices));
  }

  async describeDevice(id: string, change: object): Promise<string> {
    const parsed = valueOf(parseInput(deviceUpdateSchema, change));
    return versionOf(await updateDevice(this.#stores, ADMIN, id, parsed));
  }

  async disableDevice(id: string): Promise<string> {
    return versionOf(await disableDevice(this.#stores, ADMIN, id));
  }

  async enableDevice(id: string, evenRetired = false): Promise<string> {
    return versionOf(await enableDevice(this.#stores, ADMIN, id, evenRetired));
  }

  async retireDevice(id: string): Promise<string> {
    return versionOf(await retireDevice(this.#stores, ADMIN, id));
  }

  async revokeKey(device: string, keyId: string): Promise<string> {
    return versionOf(await revokeKey(this.#stores, ADMIN, device, keyId));
  }

  async revokeApiKey(id: string): Promise<string> {
    return versionOf(await revokeApiKey(this.#stores, ADMIN, id));
  }

  async rotateApiKey(device: string, overlapS: number): Promise<{ readonly text: string; readonly version: string }> {
    const rotated = valueOf(await rotateApiKey(this.#stores, ADMIN, device, { overlap_s: overlapS }));
    return { text: rotated.result.api_key, version: rotated.registryVersion };
  }

  async makeEnrolmentToken(
    token: EnrolmentTokenInput = {},
  ): Promise<{ readonly text: string; readonly version: string }> {
    const asked = valueOf(parseInput(newEnrolmentTokenSchema, token));
    const made = valueOf(await issueEnrolmentToken(this.#stores, ADMIN, asked));
    return { text: made.result.token, version: made.registryVersion };
  }

  async applyRules(rules: readonly Rule[]): Promise<string> {
    return versionOf(await applyRules(this.#stores, ADMIN, rules));
  }
}

function versionOf(outcome: Outcome<RegistryWriteResult<unknown>>): string {
  return valueOf(outcome).registryVersion;
}
