import { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { parseRestarts } from './restart-record.ts';

/** Unix milliseconds by the clock of Redis. */
const checked = { checkedMs: z.number() };
const rateSchema = z.object({ bytesPerDay: z.number(), measuredS: z.number(), isTemporary: z.boolean() });
const diskSchema = z.object({ ...checked, freeBytes: z.number(), rate: rateSchema.optional() });
const apiSchema = z.object({ ...checked, missingS: z.number() });
const noticesSchema = z.object({ ...checked, haveRecipient: z.boolean() });
const switchSchema = z.object({ name: z.string(), isPrivate: z.boolean(), failure: z.string().optional() });
const heartbeatSchema = z.object({ ...checked, hasUrl: z.boolean(), switches: z.array(switchSchema) });
const ntfyQuotaSchema = z.object({ ...checked, lowHosts: z.array(z.string()) });
/** The last result of pushing to residents; `failure` is null after a delivery. */
const repliesSchema = z.object({ ...checked, failures: z.array(z.object({ name: z.string(), failure: z.string() })) });
const residentPushSchema = z.object({ ...checked, failure: z.string().nullable() });
/** The latest subscriber without a token that asked for more than the public view. */
const restrictedClientSchema = z.object({ ...checked, address: z.string() });
/** The last scheduled backup. `lastMs` is when one last succeeded. */
const backupSchema = z.object({
  ...checked,
  everyS: z.number(),
  lastMs: z.number().optional(),
  failure: z.string().optional(),
});
/** The backups that `telltale start` makes by itself. */
const nightlySchema = z.object({
  folder: z.string(),
  lastMs: z.number().optional(),
  failure: z.string().optional(),
  isOnSameDisk: z.boolean(),
  holdsDatabase: z.boolean(),
});

/** Followed by a push service's name, for the last result of pushing to its subscribers. */
export const PUSH_SERVICE_FIELD_PREFIX = 'pushService:';

/** Parses the hash `redisKeys.installation`. Each part has its own field, as only some notifiers may see the disk. */
export const parseInstallationRecord = ({
  disk = '',
  api = '',
  notices = '',
  heartbeat = '',
  ntfyQuota = '',
  replies = '',
  residentPush = '',
  restrictedClient = '',
  backup = '',
  backupOff,
  backupFailureSent,
  nightly = '',
  trustedMs = '',
  packingFailure,
  ...others
}: Readonly<Record<string, string>>) => ({
  disk: parseJsonWithSchema(diskSchema, disk),
  api: parseJsonWithSchema(apiSchema, api),
  notices: parseJsonWithSchema(noticesSchema, notices),
  heartbeat: parseJsonWithSchema(heartbeatSchema, heartbeat),
  ntfyQuota: parseJsonWithSchema(ntfyQuotaSchema, ntfyQuota),
  replies: parseJsonWithSchema(repliesSchema, replies),
  residentPush: parseJsonWithSchema(residentPushSchema, residentPush),
  restrictedClient: parseJsonWithSchema(restrictedClientSchema, restrictedClient),
  pushServices: Object.entries(others)
    .filter(([field]) => field.startsWith(PUSH_SERVICE_FIELD_PREFIX))
    .map(
      ([field, json]) =>
        [field.slice(PUSH_SERVICE_FIELD_PREFIX.length), parseJsonWithSchema(residentPushSchema, json)] as const,
    ),
  backup: parseJsonWithSchema(backupSchema, backup),
  nightly: parseJsonWithSchema(nightlySchema, nightly),
  /** See platform/redis/trusted-time.ts. */
  trustedMs: parseJsonWithSchema(z.number(), trustedMs),
  isBackupFailureSent: backupFailureSent !== undefined,
  isBackupOff: backupOff !== undefined,
  packingFailure,
  restarts: parseRestarts(others),
});
