import { z } from 'zod';
import { RESIDENT_LANGUAGES } from '../../../core/residents/wording.ts';
import { credential, declareChannelType, readable } from './declaration.ts';
import { apiUrlSchema, urlWithoutCredentialsSchema } from './fields.ts';

const KEY_HELP = 'must be the whole JSON key file from Project settings, Service accounts, in the Firebase console';

const keyFileSchema = z.object({
  type: z.literal('service_account'),
  project_id: z.string().regex(/^[a-z0-9][a-z0-9.:-]{0,99}$/),
  client_email: z.string().min(1).max(254),
  private_key: z.string().regex(/^-----BEGIN PRIVATE KEY-----[A-Za-z0-9+/=\s]{1,8000}-----END PRIVATE KEY-----\s*$/),
  private_key_id: z.string().max(100).optional(),
  token_uri: urlWithoutCredentialsSchema,
});
export type ServiceAccount = z.output<typeof keyFileSchema>;

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The key file, as text or parsed. Only the fields that signing in needs are stored. */
const serviceAccountSchema = z
  .union([z.string(), z.record(z.string(), z.unknown())], KEY_HELP)
  .transform((file, context) => {
    const parsed = keyFileSchema.safeParse(typeof file === 'string' ? parseJson(file) : file);
    if (parsed.success) return parsed.data;
    const [field] = parsed.error.issues[0]?.path ?? [];
    context.addIssue(field === undefined ? KEY_HELP : `${KEY_HELP}: its ${String(field)} is missing or invalid`);
    return z.NEVER;
  });

export const fcmChannel = declareChannelType({
  kind: 'fcm',
  fields: {
    service_account: credential(serviceAccountSchema),
    /** Id of the notification channel that the Android app creates for warnings. */
    android_channel: readable(
      z
        .string()
        .regex(/^[\w.-]{1,100}$/, 'must be at most 100 letters, digits, _, . or -')
        .default('earthquake'),
    ),
    /** The iOS app needs Apple's critical alerts entitlement. */
    critical_alerts: readable(z.boolean().default(false)),
    /** Sends weak warnings gently, late updates and closings silently, and warnings that have no intensity yet. */
    graded_loudness: readable(z.boolean().default(false)),
    /** Android apps get only data, and show the warning themselves. iOS gets the text in `aps.alert`. */
    data_only: readable(z.boolean().default(false)),
    /** Adds a time of day to each warning's text, because its countdown is stale if FCM delivers late. */
    clock_time: readable(z.boolean().default(false)),
    /** Publishes only to the topics of this language; null for all. */
    language: readable(z.enum(RESIDENT_LANGUAGES).nullable().default(null)),
    /** The topic for alerts other than earthquakes. Without it, they fail. */
    alert_topic: readable(
      z
        .string()
        .regex(/^[\w.~-]{1,100}$/, 'must be at most 100 letters, digits, _, ., ~ or -')
        .refine((topic) => !topic.startsWith('quake-'), 'must not start with quake-, which is for earthquake warnings')
        .nullish(),
    ),
    api_url: readable(apiUrlSchema),
  },
  destination: ['api_url'],
  apiUrl: 'https://fcm.googleapis.com',
});
