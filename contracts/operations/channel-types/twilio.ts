import { z } from 'zod';
import { credential, declareChannelType, readable, sealed } from './declaration.ts';
import { accessTokenSchema, apiUrlSchema, recipientListSchema } from './fields.ts';

/** The failure of a call's attempt that only has to wait. */
export const CALL_MUST_WAIT = 'the number was called less than 2 minutes ago, so this call must wait';

export const twilioChannel = declareChannelType({
  kind: 'twilio',
  fields: {
    account_sid: readable(z.string().regex(/^AC[0-9a-fA-F]{32}$/, 'must be AC and 32 hexadecimal digits')),
    token: credential(accessTokenSchema),
    from: readable(
      z
        .string()
        .regex(
          /^(?:\+[1-9]\d{6,14}|MG[0-9a-fA-F]{32}|[A-Za-z0-9 ]{1,11})$/,
          'must be a phone number such as +15005550006, a sender id, or a messaging service SID',
        ),
    ),
    to: sealed(
      recipientListSchema(
        z.string().regex(/^\+[1-9]\d{6,14}$/, 'must be a phone number in E.164 format, such as +525512345678'),
      ),
    ),
    /** Calls the numbers instead of sending an SMS. Only an escalation step can use such a channel. */
    call: readable(z.boolean().optional()),
    api_url: readable(apiUrlSchema),
  },
  destination: ['api_url'],
  apiUrl: 'https://api.twilio.com',
});
