import { once } from 'node:events';
import { WebSocket } from 'ws';
import { AlertClient, type AlertFilter, type AlertMessage } from '../../../clients/js/src/index.ts';
import { listZones } from '../../../control/fleet/zones/visible-zones.ts';
import { capStatusSchema, severitySchema } from '../../../core/alerts/alert.ts';
import { minIntensitySchema } from '../../../core/alerts/warned-area.ts';
import { explainInvalidZoneName } from '../../../core/detection/rules/rule-validation.ts';
import { closestWord } from '../../../core/text/closest-word.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { createInterruptSignal } from '../../options/interrupt.ts';
import { readTextFile } from '../../../platform/files/read-text-file.ts';
import { describeEvidence } from '../../output/describe-evidence.ts';
import { printNotice, printResult, type OutputOptions } from '../../output/print.ts';
import { DEFAULT_ALERTS_URL, resolveAlertStreamUrl } from '../../stores/find-service-urls.ts';
import { findLocalRuntimeInfo, resolveStoreUrls } from '../../stores/find-stores.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { createLocalAlertTokenProvider } from '../../identity/tokens/sign-token.ts';
import { describeAlertSubject } from './describe-alert-subject.ts';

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

/**
 * Streams alerts as an ordinary subscriber, reconnecting and resuming after a lost connection. Ctrl-C exits with code
 * 0.
 */
export async function tailAlerts(options: TailOptions): Promise<void> {
  const filter = parseFilter(options);
  await warnAboutUnknownZones(options.zone ?? []);
  const maxCount = options.count === undefined ? Infinity : parseCount(options.count);
  const url = await resolveAlertStreamUrl(options.url);
  const token = options.tokenFile === undefined ? await findLocalToken(url) : readTextFile(options.tokenFile).trim();
  const interrupt = createInterruptSignal();
  const finished = new AbortController();
  let failure: CommandFailure | undefined;
  const end = (reason?: CommandFailure): void => {
    failure ??= reason;
    finished.abort();
  };
  interrupt.addEventListener('abort', () => end());
  const client = openClient(url, filter, token);
  let printed = 0;
  client.on('alert', (alert) => {
    if (printed >= maxCount) return;
    printed += 1;
    printResult(options, alert, [formatAlert(alert)]);
    if (printed >= maxCount) end();
  });
  client.on('state', (state) => {
    if (state === 'live') printNotice(`listening to ${url}; press Ctrl-C to stop`);
  });
  client.on('gap', ({ reason }) => {
    printNotice(`alerts may have been missed (${reason}): "telltale alerts list" shows the active ones`);
  });
  client.on('hearing', (isReceiving) => {
    printNotice(
      isReceiving
        ? 'the server is receiving alerts again'
        : 'the server has lost its alert feed: alerts may be delayed',
    );
  });
  client.on('problem', ({ code, detail }) => {
    if (code === 'unauthorized' || code === 'token-expired' || code === 'no-token') {
      end(
        new CommandFailure(
          `${url} requires a token (${detail}): create one with "telltale token" and pass it with --token-file`,
        ),
      );
    } else if (code === 'public-view') printNotice(`warning: ${detail}; pass it with --token-file`);
    else printNotice(`${url}: ${detail}; retrying`);
  });
  if (!finished.signal.aborted) await once(finished.signal, 'abort');
  client.close();
  if (failure !== undefined) throw failure;
}

/** Warns about zones that do not exist yet; the subscription still includes them. Skipped without database access. */
async function warnAboutUnknownZones(zones: readonly string[]): Promise<void> {
  for (const zone of zones) {
    const invalid = explainInvalidZoneName(zone);
    if (invalid !== undefined) throw new UsageFailure(`--zone ${invalid}; separate multiple values with spaces`);
  }
  const { databaseUrl } = await resolveStoreUrls();
  if (zones.length === 0 || databaseUrl === undefined) return;
  const known = await withCommandStores((stores) => listZones(stores, localOperator())).catch(() => undefined);
  if (known === undefined) return;
  const ids = known.map(({ zone }) => zone);
  for (const zone of zones.filter((each) => !ids.includes(each))) {
    const suggestion = closestWord(zone, ids);
    printNotice(
      `warning: there is no zone ${zone} yet${suggestion === undefined ? '' : `; did you mean ${suggestion}?`}`,
    );
  }
}

/** Returns a token source only if `url` is the local platform, so its tokens are never sent to another server. */
async function findLocalToken(url: string): Promise<Token | undefined> {
  const running = await findLocalRuntimeInfo();
  return running?.alerts_url === url && running.alert_tokens
    ? createLocalAlertTokenProvider(running.alert_tokens, 'cli')
    : undefined;
}

function openClient(url: string, filter: AlertFilter, token: Token | undefined): AlertClient {
  try {
    return new AlertClient({ url, WebSocket, filters: [filter], ...(token !== undefined && { token }) });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new UsageFailure(`--url ${url} is not a URL such as ${DEFAULT_ALERTS_URL}: ${reason}`);
  }
}

function parseFilter({ zone, minSeverity, minIntensity, status }: TailOptions): AlertFilter {
  const severity = severitySchema.optional().safeParse(minSeverity);
  if (!severity.success) throw new UsageFailure(`--min-severity must be one of ${severitySchema.options.join(', ')}`);
  const statuses = capStatusSchema.array().safeParse(status ?? capStatusSchema.options);
  if (!statuses.success) throw new UsageFailure(`--status must be one of ${capStatusSchema.options.join(', ')}`);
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
  if (!/^[1-9][0-9]{0,8}$/.test(text)) throw new UsageFailure('--count must be a positive integer');
  return Number(text);
}

function formatAlert(alert: AlertMessage): string {
  const { decided_us, kind, severity, status, headline, rule_kind, evidence, note, actor } = alert;
  const at = new Date(Math.floor(decided_us / 1000)).toISOString();
  const reason = [
    ...describeEvidence(evidence, rule_kind),
    ...(actor === 'detection' ? [] : [actor]),
    ...(note === undefined ? [] : [note]),
  ].join(', ');
  return `${at}  ${kind}  ${severity} (${status})  ${headline}: ${describeAlertSubject(alert)}${reason === '' ? '' : `  ${reason}`}`;
}
