import { z } from 'zod';
import {
  addDeviceKeySchema,
  addEnrolmentTokenSchema,
  deviceKeyRefSchema,
  issuedApiKeySchema,
  issuedEnrolmentTokenSchema,
  rotateApiKeySchema,
  unitCorrectionRequestSchema,
  unitCorrectionResultSchema,
} from '../credentials.ts';
import { declareEndpoints, withWarnings } from '../endpoint.ts';
import {
  replacedSensorSchema,
  replaceHardwareSchema,
  replacementCheckSchema,
  sensorChoiceSchema,
} from '../replacements.ts';
import { deviceParams } from './devices.ts';
import { idParams } from './params.ts';

const { operator } = declareEndpoints('Devices');
const params = deviceParams;
const issued = { status: 201, secret: true } as const;

export const credentialsApi = {
  replaceHardware: operator(
    'POST /v1/devices/:id/replacements',
    'Replace the hardware of a device by a waiting sensor, or revoke its keys and issue an enrolment token',
    {
      ...issued,
      params,
      body: replaceHardwareSchema,
      reply: issuedEnrolmentTokenSchema.extend({ warnings: replacedSensorSchema.shape.warnings }),
      otherReply: replacedSensorSchema,
      warns: true,
    },
  ),
  checkReplacement: operator(
    'POST /v1/devices/:id/replacements/checks',
    "List the sensors that could replace a device's hardware, and propose the fields of one; nothing is saved",
    { params, body: sensorChoiceSchema, reply: replacementCheckSchema },
  ),
  addKey: operator('POST /v1/devices/:id/keys', 'Add a device key, or replace the old ones with it', {
    params,
    body: addDeviceKeySchema,
    reply: deviceKeyRefSchema,
    status: 201,
  }),
  revokeKey: operator('DELETE /v1/devices/:id/keys/:key', 'Revoke a device key permanently', {
    params: params.extend({ key: z.string().max(64) }),
  }),
  rotateApiKey: operator(
    'POST /v1/devices/:id/api-keys',
    'Rotate the API key of a device; the old keys expire after the overlap',
    { ...issued, params, body: rotateApiKeySchema, reply: issuedApiKeySchema },
  ),
  revokeApiKey: operator(
    'DELETE /v1/api-keys/:id',
    'Revoke an API key permanently; its id is the part between the underscores',
    { params: idParams },
  ),
  addEnrolmentToken: operator('POST /v1/enrolment-tokens', 'Create a single-use enrolment token', {
    ...issued,
    body: addEnrolmentTokenSchema,
    ...withWarnings(issuedEnrolmentTokenSchema),
  }),
  correctUnit: operator(
    'PUT /v1/devices/:id/metrics/:metric/unit',
    'Correct the unit of a metric whose first reading had the wrong unit',
    {
      params: params.extend({ metric: z.string().max(200) }),
      body: unitCorrectionRequestSchema,
      ...withWarnings(unitCorrectionResultSchema),
    },
  ),
};
