import { declareEndpoints } from '../endpoint.ts';
import { recoveryCodesSchema, totpSecretSchema, twoFactorCodeSchema } from '../sessions.ts';

const { viewer } = declareEndpoints('Accounts', 'self');
const codes = { body: twoFactorCodeSchema, reply: recoveryCodesSchema, secret: true } as const;

export const twoFactorApi = {
  begin: viewer('POST /v1/me/second-factor', 'Start two-factor setup; returns the TOTP secret', {
    reply: totpSecretSchema,
    status: 201,
    secret: true,
  }),
  enable: viewer(
    'PUT /v1/me/second-factor',
    'Enable two-factor authentication with a first code; returns the recovery codes',
    codes,
  ),
  disable: viewer('DELETE /v1/me/second-factor', 'Disable two-factor authentication', { body: twoFactorCodeSchema }),
  renewCodes: viewer('POST /v1/me/recovery-codes', 'Get ten new recovery codes; the old ones stop working', {
    ...codes,
    status: 201,
  }),
};
