import { z } from 'zod';
import { credential, declareChannelType, readable } from './declaration.ts';
import { caCertificateSchema, passwordSchema, userSchema } from './fields.ts';

const topicSchema = z
  .string()
  .max(200, 'must have at most 200 characters')
  .regex(/^[\w.-]+(?:\/[\w.-]+)*$/, 'must be a topic of letters, digits, _, . and -, such as town/sirens');

export const mqttChannel = declareChannelType({
  kind: 'mqtt',
  fields: {
    url: readable(
      z
        .string()
        .max(300)
        .regex(/^mqtts?:\/\/(?:[\w.-]+|\[[\da-fA-F:.]+\])(?::[1-9]\d*)?\/?$/, {
          error: 'must be like mqtt://host:1883 or mqtts://host:8883, with the login in user and password',
          abort: true,
        })
        .refine((text) => URL.canParse(text), 'has an invalid host or port'),
    ),
    user: readable(userSchema),
    password: credential(passwordSchema),
    ca: readable(caCertificateSchema),
    /** Topics start with `<topic>/<channel id>`. */
    topic: readable(topicSchema.default('telltale')),
    /** Home Assistant's discovery prefix; null publishes no discovery messages. */
    discovery_prefix: readable(topicSchema.nullable().default('homeassistant')),
  },
  destination: ['url', 'ca'],
});
