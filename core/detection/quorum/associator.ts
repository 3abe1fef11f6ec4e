/** The two ways to turn triggers into events, and the only place that chooses between them. */
import { isEarthquakeRule } from '../../alerts/is-earthquake.ts';
import type { QuorumRule } from '../rules/rule.ts';
import type { Associator } from './associator-interface.ts';
import { earthquakeAssociator } from './earthquake/earthquake-associator.ts';
import { plainQuorum } from './plain-quorum.ts';

export const associatorOf = (rule: QuorumRule): Associator =>
  isEarthquakeRule(rule) ? earthquakeAssociator : plainQuorum;
