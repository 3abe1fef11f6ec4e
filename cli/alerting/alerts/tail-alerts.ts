import { once } from 'node:events';
import { WebSocket } from 'ws';
import { AlertClient, type AlertFilter, type AlertMessage } from '../../../clients/js/src/index.ts';
import { listZones } from '../../../control/fleet/zones/list-zones.ts';
import { capStatusSchema, severitySchema } from '../../../core/alerts/alert.ts';
import { minIntensitySchema } from '../../../core/alerts/warned-area.ts';
import { explainZoneName } from '../../../core/detection/rules/rule-validation.ts';
import { closestWord } from '../../../core/text/closest-word.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { createInterrupt } from '../../options/interrupt.ts';
import { readTextFile } from '../../../platform/files/read-text-file.ts';
import { describeEvidence } from '../../output/describe-evidence.ts';
import { tellAside, tellResult, type OutputOptions } from '../../output/tell.ts';
import { DEFAULT_ALERTS_URL, findAlertsUrl } from '../../stores/find-service-urls.ts';
import { loadRunning, lookForStores } from '../../stores/find-stores.ts';
import { withStores } from '../../stores/with-stores.ts';
import { createLocalTokenSource } from '../../identity/tokens/sign-token.ts';
import { describeSubject } from './describe-subject.ts';

type Token = string | (() => Promise<string>);

interface TailOptions extends OutputOptions {
  readonly url?: string;
  readonly tokenFile?: string;
  readonly zone?: readonly string[];
  readonly minSeverity?: string;
  readonly minIntensity?: string;
  readonly status?: readonly string[];
  readonly count?: string;
}

/** A subscriber like any other: it comes back after a lost connection, and goes on where it was. Ctrl-C ends it, and that is no failure. */
export async function tailAlerts(options: TailOptions): Promise<void> {
  const filter = parseFilter(options);
  await warnOfUnknown(options.zone ?? []);
  const most = options.count === undefined ? Infinity : parseCount(options.count);
  const url = await findAlertsUrl(options.url);
  const token = options.tokenFile === undefined ? await findLocalToken(url) : readTextFile(options.tokenFile).trim();
  const interrupt = createInterrupt();
  const finished = new AbortController();
  let failure: CommandFailure | undefined;
  const end = (reason?: CommandFailure): void => {
    failure ??= reason;
    finished.abort();
  };
  interrupt.addEventListener('abort', () => end());
  const client = openClient(url, filter, token);
  let told = 0;
  client.on('alert', (alert) => {
    if (told >= most) return;
    told += 1;
    tellResult(options, alert, [formatAlert(alert)]);
    if (told >= most) end();
  });
  client.on('state', (state) => {
    if (state === 'live') tellAside(`listening to ${url}; Ctrl-C ends it`);
  });
  client.on('gap', ({ reason }) => {
    tellAside(`alerts may have been missed (${reason}): "telltale alerts list" has those that are active`);
  });
  client.on('hearing', (isHearing) => {
    tellAside(
      isHearing ? 'the server is receiving alerts again' : 'the server has lost its alert feed: alerts may be delayed',
    );
  });
  client.on('problem', ({ code, detail }) => {
    if (code === 'unauthorized' || code === 'token-expired' || code === 'no-token') {
      end(
        new CommandFailure(
          `${url} asks for a token (${detail}): make one with "telltale token", and give --token-file`,
        ),
      );
    } else tellAside(`${url}: ${detail}; trying again`);
  });
  if (!finished.signal.aborted) await once(finished.signal, 'abort');
  client.close();
  if (failure !== undefined) throw failure;
}

/** A zone that does not exist yet is waited for. Whoever has no database here is told nothing. */
async function warnOfUnknown(zones: readonly string[]): Promise<void> {
  for (const zone of zones) {
    const mistake = explainZoneName(zone);
    if (mistake !== undefined) throw new UsageFailure(`--zone ${mistake}; several stand with a space between them`);
  }
  const { databaseUrl } = await lookForStores();
  if (zones.length === 0 || databaseUrl === undefined) return;
  const known = await withStores((stores) => listZones(stores, localOperator())).catch(() => undefined);
  if (known === undefined) return;
  const ids = known.map(({ zone }) => zone);
  for (const zone of zones.filter((each) => !ids.includes(each))) {
    const meant = closestWord(zone, ids);
    tellAside(`warning: there is no zone ${zone} yet${meant === undefined ? '' : `; is ${meant} meant?`}`);
  }
}

/** Only for the platform that runs in this folder: its tokens are never sent elsewhere. */
async function findLocalToken(url: string): Promise<Token | undefined> {
  const running = await loadRunning();
  return running?.alerts_url === url && running.alert_tokens
    ? createLocalTokenSource(running.alert_tokens, 'cli')
    : undefined;
}

function openClient(url: string, filter: AlertFilter, token: Token | undefined): AlertClient {
  try {
    return new AlertClient({ url, WebSocket, filters: [filter], ...(token !== undefined && { token }) });
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new UsageFailure(`--url ${url} is no address such as ${DEFAULT_ALERTS_URL}: ${why}`);
  }
}

function parseFilter({ zone, minSeverity, minIntensity, status }: TailOptions): AlertFilter {
  const severity = severitySchema.optional().safeParse(minSeverity);
  if (!severity.success) throw new UsageFailure(`--min-severity is one of ${severitySchema.options.join(', ')}`);
  const statuses = capStatusSchema.array().safeParse(status ?? capStatusSchema.options);
  if (!statuses.success) throw new UsageFailure(`--status is one of ${capStatusSchema.options.join(', ')}`);
  const intensity = minIntensitySchema
    .optional()
    .safeParse(minIntensity === undefined ? undefined : Number(minIntensity));
  if (!intensity.success) throw new UsageFailure(`--min-intensity ${intensity.error.issues[0]?.message ?? ''}`);
  return {
    ...(intensity.data !== undefined && { min_intensity: intensity.data }),
    status: statuses.data,
    ...(zone !== undefined && { zones: zone }),
    ...(severity.data !== undefined && { min_severity: severity.data }),
  };
}

function parseCount(text: string): number {
  if (!/^[1-9][0-9]{0,8}$/.test(text)) throw new UsageFailure('--count is a number above 0');
  return Number(text);
}

function formatAlert(alert: AlertMessage): string {
  const { decided_us, kind, severity, status, headline, rule_kind, evidence, note, actor } = alert;
  const at = new Date(Math.floor(decided_us / 1000)).toISOString();
  const why = [
    ...describeEvidence(evidence, rule_kind),
    ...(actor === 'detection' ? [] : [actor]),
    ...(note === undefined ? [] : [note]),
  ].join(', ');
  return `${at}  ${kind}  ${severity} (${status})  ${headline}: ${describeSubject(alert)}${why === '' ? '' : `  ${why}`}`;
}
