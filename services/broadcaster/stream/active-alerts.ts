import type { AlertFilters } from '../../../core/alerts/alert-filter.ts';
import { matchesFilters } from '../../../core/alerts/alert-filter.ts';
import type { AlertFilterFields } from '../views/alert-filter-fields.ts';
import type { AlertViewsByAudience } from '../views/alert-views.ts';
import { restrictFiltersToAudience, type Audience } from '../views/audience.ts';

/** The latest transition of every active alert. */
export class ActiveAlerts {
  /** Keyed by `<rule>|<subject>`. */
  readonly #alerts = new Map<string, AlertViewsByAudience>();

  get size(): number {
    return this.#alerts.size;
  }

  /** The alert's directly preceding version, if known. */
  before({ field, alertId, version }: AlertFilterFields): AlertViewsByAudience | undefined {
    const views = this.#alerts.get(field);
    const facts = views?.full.facts;
    return facts?.alertId === alertId && facts.version === version - 1 ? views : undefined;
  }

  /** Applies a transition, unless a newer one is already known. */
  apply(views: AlertViewsByAudience): void {
    const { facts } = views.full;
    const known = this.#alerts.get(facts.field)?.full.facts;
    if (known !== undefined && isNewer(known, facts)) return;
    if (facts.isEnd) this.#alerts.delete(facts.field);
    else this.#alerts.set(facts.field, views);
  }

  bodies(requested: AlertFilters, audience: Audience, hasPublicView: boolean): readonly string[] {
    const filters = restrictFiltersToAudience(requested, audience, hasPublicView);
    return [...this.#alerts.values()].flatMap((views) => {
      const view = views.for(audience);
      return view !== undefined && matchesFilters(filters, view.facts) ? [view.body] : [];
    });
  }
}

function isNewer(one: AlertFilterFields, other: AlertFilterFields): boolean {
  return one.alertId === other.alertId ? one.version >= other.version : one.decidedUs > other.decidedUs;
}
