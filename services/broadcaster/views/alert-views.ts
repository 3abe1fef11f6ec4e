import type { Transition } from '../../../contracts/alert-transition.ts';
import type { Position } from '../../../core/geo/position.ts';
import { factsOf, type AlertFacts } from './alert-facts.ts';
import type { Audience } from './audience.ts';
import { QuorumViews } from './quorum-views.ts';
import { isQuorum, type RegistryExcerpt } from './registry-lookup.ts';

export interface AlertView {
  /** Filters match these, never the full transition, so they cannot probe for what the view hides. */
  readonly facts: AlertFacts;
  /** A JSON object. */
  readonly body: string;
}

/** One transition as each audience sees it, serialised once per view. */
export class AlertViews {
  readonly full: AlertView;
  readonly #quorum: QuorumViews | undefined;
  #restricted: Map<Transition, AlertView> | undefined;

  constructor(transition: Transition, body: string, registry: RegistryExcerpt, previous?: AlertViews) {
    this.full = { facts: factsOf(transition), body };
    this.#quorum = isQuorum(transition) ? new QuorumViews(transition, registry, previous?.isPublic) : undefined;
  }

  get isPublic(): boolean {
    return this.#quorum?.publicView !== undefined;
  }

  /** Every position that some audience sees. */
  get positions(): readonly Position[] {
    const all = [this.full.facts.position, this.#quorum?.maskedPosition, this.#quorum?.publicView?.position];
    return [...new Set(all)].flatMap((position) => position ?? []);
  }

  /** Undefined if the public asks for a private alert. Whether an alert lies in a token's zones is up to the filters. */
  for(audience: Audience): AlertView | undefined {
    const quorum = this.#quorum;
    if (audience === 'public') return quorum?.publicView && this.#serialise(quorum.publicView);
    return audience === undefined || quorum === undefined ? this.full : this.#serialise(quorum.forZones(audience));
  }

  #serialise(transition: Transition): AlertView {
    this.#restricted ??= new Map();
    const view = this.#restricted.get(transition) ?? { facts: factsOf(transition), body: JSON.stringify(transition) };
    this.#restricted.set(transition, view);
    return view;
  }
}
