/** The ways to compose an alert's messages, and the only place that chooses between them. */
import { isEarthquake } from '../../../core/alerts/is-earthquake.ts';
import type { TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import type { AlertComposer } from './alert-composer.ts';
import {
  createEarthquakeComposer,
  quorumComposer,
  type EarthquakeResources,
} from './earthquake/earthquake-composer.ts';
import { generalComposer } from './general-composer.ts';

export type ComposerResources = EarthquakeResources;

export function chooseComposer(
  resources: ComposerResources,
  alert: TrackedAlert,
  { kind, evidence } = alert.latest,
): AlertComposer {
  if (alert.ruleKind !== 'quorum') return generalComposer;
  const rule = resources.registry.rules.get(alert.rule)?.rule;
  return isEarthquake({ rule_kind: alert.ruleKind, kind, evidence }, rule)
    ? createEarthquakeComposer(resources)
    : quorumComposer;
}
