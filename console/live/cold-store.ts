/** Decides where the terms of cold stores appear: everywhere if an admin chose that use, and else where the data is cold. */
import { computed } from '@preact/signals';
import type { Report } from '../../contracts/api/records.ts';
import { isColdMetric, isColdUpperLimit } from '../../core/records/cold-store.ts';
import { monitors } from './overview.ts';

export const monitorsColdStore = computed(() => monitors.value === 'cold-store');

export const isColdRule = ({ kind, when, limit, unit }: Readonly<Record<string, unknown>>): boolean =>
  kind === 'threshold' && when === 'above' && isColdUpperLimit(limit, unit);

export const isColdStoreReport = ({ premises, devices }: Report): boolean =>
  monitorsColdStore.value || premises !== null || devices.some(({ metrics }) => metrics.some(isColdMetric));
