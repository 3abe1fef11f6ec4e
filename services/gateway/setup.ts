import { createHash, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import {
  GATEWAY_ENROL_PATH,
  GATEWAY_SECRET_PREFIX,
  gatewayEnrolReplySchema,
} from '../../contracts/protocol/gateway.ts';
import { CommandFailure, UsageFailure } from '../../platform/lifecycle/command-failure.ts';
import type { GatewayOptions } from './config.ts';
import { ApiClient } from './control/api-client.ts';
import { errorCodeOf, StateFile } from './data-directory.ts';
import { explainRemovedLogin, mergeSettings, settingsSchema, type GatewaySettings } from './settings.ts';

const FILE_NAME = 'gateway.json';

const credentialSchema = z.object({ tokenHash: z.string(), secret: z.string() });

const fileSchema = z.object({
  version: z.literal(1),
  /** Names the broker's persistent session. */
  clientId: z.string(),
  settings: settingsSchema.optional(),
  enrolment: credentialSchema.extend({ gateway: z.string(), ingestUrl: z.string() }).optional(),
  /** Saved before the request, which can then be repeated if its reply is lost. */
  pending: credentialSchema.optional(),
});
type SetupFile = z.output<typeof fileSchema>;

export interface GatewaySetup {
  readonly directory: string;
  readonly settings: GatewaySettings;
  /** What the options have removed without naming it. */
  readonly warning: string | undefined;
  readonly gateway: string;
  readonly secret: string;
  readonly clientId: string;
  ingestUrl(): string;
  saveIngestUrl(url: string): Promise<void>;
}

const tokenOf = (options: GatewayOptions, environment: NodeJS.ProcessEnv): string =>
  (options.token || environment['TELLTALE_GATEWAY_TOKEN'] || '').trim();

const notSetUp = (directory: string) =>
  new UsageFailure(
    `no gateway is set up in ${directory}: add a gateway in the console and run the command it shows ` +
      '(telltale gateway --url <console> --token <token>), or name another directory with --data',
  );

function rejectDamaged(path: string): never {
  throw new CommandFailure(
    `${path} is damaged or from a later release: restore it, or delete it and set up again with a new token`,
  );
}

export async function readEnrolment(directory: string): Promise<SetupFile['enrolment']> {
  return (await new StateFile(directory, FILE_NAME, fileSchema).read(rejectDamaged))?.enrolment;
}

/** Call before the directory is created, so that a mistyped command leaves nothing behind. */
export function checkOptions(directory: string, options: GatewayOptions, environment: NodeJS.ProcessEnv): void {
  if (existsSync(join(directory, FILE_NAME))) return;
  if (tokenOf(options, environment) === '') throw notSetUp(directory);
  mergeSettings({}, options, environment);
}

/** Merges the options into the saved settings, and enrols if the token is new. Needs the platform only for that. */
export async function loadSetup(
  directory: string,
  options: GatewayOptions,
  environment: NodeJS.ProcessEnv,
): Promise<GatewaySetup> {
  const file = new StateFile(directory, FILE_NAME, fileSchema);
  const save = (content: SetupFile) =>
    file.write(content).catch((error: unknown) => {
      throw new CommandFailure(`cannot write ${file.path} (${errorCodeOf(error)}): free space or check the disk`);
    });
  const saved: SetupFile = (await file.read(rejectDamaged)) ?? {
    version: 1,
    clientId: `telltale${randomBytes(7).toString('hex')}`,
  };
  const token = tokenOf(options, environment);
  const tokenHash = createHash('sha256').update(token).digest('hex');
  let { enrolment } = saved;
  if (token === '' && enrolment === undefined) throw notSetUp(directory);
  const settings = mergeSettings(saved.settings ?? {}, options, environment);
  if (enrolment === undefined || (token !== '' && tokenHash !== enrolment.tokenHash)) {
    const newSecret = GATEWAY_SECRET_PREFIX + randomBytes(32).toString('base64url');
    const secret = saved.pending?.tokenHash === tokenHash ? saved.pending.secret : newSecret;
    await save({ ...saved, pending: { tokenHash, secret } });
    const api = new ApiClient(settings);
    const reply = await api
      .post(GATEWAY_ENROL_PATH, { token, secret }, gatewayEnrolReplySchema)
      .finally(() => api.close());
    enrolment = { tokenHash, secret, gateway: reply.gateway, ingestUrl: reply.ingest_url };
  }
  const content = { version: saved.version, clientId: saved.clientId, settings, enrolment };
  await save(content);
  return {
    directory,
    settings,
    warning: explainRemovedLogin(saved.settings ?? {}, settings),
    gateway: enrolment.gateway,
    secret: enrolment.secret,
    clientId: saved.clientId,
    ingestUrl: () => settings.ingestUrl ?? content.enrolment.ingestUrl,
    saveIngestUrl: (url) => {
      content.enrolment.ingestUrl = url;
      return save(content);
    },
  };
}
