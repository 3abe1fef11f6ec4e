import { credentialsApi } from '../../../contracts/api/endpoints/credentials.ts';
import { newEnrolmentTokenSchema } from '../../../contracts/operations/enrolment.ts';
import { revokeApiKey, rotateApiKey } from '../../../control/fleet/credentials/change-api-keys.ts';
import { addKey, revokeKey, rotateKey } from '../../../control/fleet/credentials/change-keys.ts';
import { clearFirstSeenUnit, correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { issueEnrolmentToken } from '../../../control/fleet/enrolment/create-enrolment-token.ts';
import { replaceHardware } from '../../../control/fleet/enrolment/replace-hardware.ts';
import { checkReplacement, replaceSensor } from '../../../control/fleet/gateways/replace-sensor.ts';
import { parseInput } from '../../../control/outcome.ts';
import type { Stores } from '../../../control/stores.ts';
import type { OperationRouter } from '../http/operation.ts';
import { whenProjected } from '../http/outcomes.ts';

export function addCredentialRoutes(operations: OperationRouter, stores: Stores): void {
  operations.bind(credentialsApi, {
    replaceHardware: ({ actor, params: { id }, body: { sensor, ...body }, once }) =>
      sensor === undefined
        ? once(() => whenProjected(stores, replaceHardware(stores, actor, id, body.ttl_s, body.keep_calibration)))
        : once(() => whenProjected(stores, replaceSensor(stores, actor, id, { ...body, sensor }))),
    checkReplacement: ({ actor, params, body }) => checkReplacement(stores, actor, params.id, body),
    addKey: ({ actor, params: { id }, body: { overlap_s: overlapS, ...key }, once }) =>
      once(() =>
        overlapS === undefined
          ? whenProjected(stores, addKey(stores, actor, id, key))
          : whenProjected(stores, rotateKey(stores, actor, id, { ...key, overlap_s: overlapS })),
      ),
    revokeKey: ({ actor, params }) => whenProjected(stores, revokeKey(stores, actor, params.id, params.key)),
    rotateApiKey: ({ actor, params, body, once }) =>
      once(() => whenProjected(stores, rotateApiKey(stores, actor, params.id, body))),
    revokeApiKey: ({ actor, params }) => whenProjected(stores, revokeApiKey(stores, actor, params.id)),
    addEnrolmentToken: ({ actor, body: { position, ...described }, once }) => {
      const location = position && { lon: position.coordinates[0], lat: position.coordinates[1] };
      const input = parseInput(newEnrolmentTokenSchema, { ...described, ...location });
      return input.ok ? once(() => whenProjected(stores, issueEnrolmentToken(stores, actor, input.value))) : input;
    },
    correctUnit: async ({ actor, params: { id, metric }, body }) => {
      const corrected = await whenProjected(stores, correctMetricUnit(stores, actor, id, metric, body.unit));
      if (corrected.ok) await clearFirstSeenUnit(stores.redis, id, metric);
      return corrected;
    },
  });
}
