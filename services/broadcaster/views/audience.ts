import { restrictFiltersToZones, type AlertFilters } from '../../../core/alerts/alert-filter.ts';

/** What a client may see: the public view of earthquakes, the zones of its token, or everything (undefined). */
export type Audience = 'public' | ReadonlySet<string> | undefined;

export function restrictFiltersToAudience(
  filters: AlertFilters,
  audience: Audience,
  hasPublicView: boolean,
): AlertFilters {
  return audience === 'public' ? filters : restrictFiltersToZones(filters, audience, hasPublicView);
}

export function audienceKey(audience: Audience): string {
  return typeof audience === 'object' ? JSON.stringify([...audience].sort()) : (audience ?? 'all');
}
