import type { EarthquakeTest } from '../../../../control/notifications/channels/send-test.ts';
import { earthquakeOfTracked } from '../../../../core/notifications/earthquake/alert-warning.ts';
import { applyAlertChange, type AlertChange } from '../../../../core/notifications/tracked-alert.ts';
import type { AlertMessageContent } from '../../messages/alert-content.ts';
import { buildEarthquakeContent } from '../../messages/earthquake/earthquake-content.ts';
import { buildEarthquakeDetails } from './earthquake-details.ts';
import { findAlertEnd } from '../notification-facts.ts';
import { toQuorumAlert } from './quorum-view.ts';
import type { OutboxMessage } from '../../outbox/load-outbox-message.ts';
import { createWarmUpTransition } from '../../warm-up-transition.ts';

/** In the open sea, so that the test names no real town. The S wave reaches the receiver after about 6 s. */
const EPICENTRE = { lat: 0, lon: 0 };
const RECEIVER = { lat: 0, lon: 0.16 };
const FOOTPRINT = {
  ...EPICENTRE,
  rings: [
    { intensity: 7, radius_m: 10_000 },
    { intensity: 5, radius_m: 50_000 },
    { intensity: 3, radius_m: 150_000 },
  ],
};
const SHAKING = { magnitude: 6.5, source: FOOTPRINT, sites: [], warned: [FOOTPRINT], s_wave_m_s: 3500 };
const NO_CONTEXT = {
  rule: undefined,
  parsedRule: undefined,
  devices: new Map(),
  zoneNames: new Map(),
  cause: null,
  named: [],
};
const AMONG_MANY_TOWNS = { lat: 19.4, lon: -99.1 };

/** Renders the start or end of a made-up earthquake as a real one is rendered. No alert is stored. */
export function writeTestEarthquake(
  { id, kind, starts_ms: startsMs, ends_ms: endsMs }: EarthquakeTest,
  { language, time_zone: timeZone }: Pick<OutboxMessage, 'language' | 'time_zone'>,
  publicUrl: string,
): AlertMessageContent {
  const timeUs = startsMs * 1000;
  const origin = { ...EPICENTRE, depth_m: 10_000, time_us: timeUs, error_m: 1000 };
  const evidence = { rule_version: 1, origin, shaking: SHAKING, readings: [] };
  const start: AlertChange = {
    alert_id: id,
    rule: 'test',
    rule_kind: 'quorum',
    subject: 'test',
    headline: 'Earthquake',
    zones: [],
    version: 1,
    kind: 'raised',
    severity: 'Severe',
    status: 'Test',
    actor: 'detection',
    at_us: timeUs,
    decided_us: timeUs,
    position: EPICENTRE,
    evidence,
  };
  const raised = applyAlertChange(undefined, start);
  const alert =
    kind === 'raised' ? raised : applyAlertChange(raised, { ...start, kind, version: 2, decided_us: endsMs * 1000 });
  const view = toQuorumAlert(alert, alert.latest, NO_CONTEXT, null);
  const [reason, nowMs] = [kind === 'raised' ? 'raised' : 'resolved', Date.now()] as const;
  const location = { home: RECEIVER, zones: [], named: [] };
  const details = buildEarthquakeDetails(earthquakeOfTracked(alert), location, reason, nowMs);
  const facts = { end: findAlertEnd(alert, alert.latest, NO_CONTEXT), instruction: undefined };
  return buildEarthquakeContent(view, facts, {
    language,
    timeZone,
    publicUrl,
    kind,
    reason,
    nowMs,
    lateByMs: 0,
    purpose: 'test',
    earthquake: { ...details, warning: { ...details.warning, endsMs } },
    townInstructions: '',
    home: undefined,
  });
}

/** Writes one warning and discards it, so that the first real one does not wait for the gazetteer and the locale data. */
export function warmUpEarthquakeMessages(publicUrl: string): void {
  const nowMs = Date.now();
  const test = { id: 'warm-up', kind: 'raised', starts_ms: nowMs, ends_ms: nowMs + 60_000 } as const;
  writeTestEarthquake(test, { language: 'en', time_zone: 'UTC' }, publicUrl);
  const transition = createWarmUpTransition(AMONG_MANY_TOWNS);
  const alert = transition && applyAlertChange(undefined, transition);
  if (alert !== undefined) toQuorumAlert(alert, alert.latest, NO_CONTEXT, null);
}
