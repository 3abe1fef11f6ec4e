import { parseTransition, type Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { StreamCursor } from '../../../contracts/alerts/cursor.ts';
import {
  decideFilterMatchChange,
  type AlertFilters,
  type FilterMatchChange,
} from '../../../core/alerts/alert-filter.ts';
import type { AlertFilterFields } from '../views/alert-filter-fields.ts';
import type { AlertView, AlertViewsByAudience } from '../views/alert-views.ts';
import type { Audience } from '../views/audience.ts';

/** An alert stream entry, with its serialised messages for subscribers. */
export class AlertStreamEntry {
  readonly at: StreamCursor;
  readonly views: AlertViewsByAudience;
  /** The alert's previous transition; undefined for a new alert, or if it is no longer known. */
  readonly previous: AlertViewsByAudience | undefined;
  readonly #epoch: string;
  readonly #messages = new Map<AlertView, Partial<Record<FilterMatchChange, string>>>();
  #isRecent = true;

  constructor(
    epoch: string,
    at: StreamCursor,
    views: AlertViewsByAudience,
    previous: AlertViewsByAudience | undefined,
  ) {
    this.#epoch = epoch;
    this.at = at;
    this.views = views;
    this.previous = previous;
  }

  get facts(): AlertFilterFields {
    return this.views.full.facts;
  }

  get before(): AlertFilterFields | undefined {
    return this.previous?.full.facts;
  }

  get cursor(): string {
    return `${this.at.ms}-${this.at.seq}`;
  }

  /** The server-sent event id: `<epoch>/<cursor>`. */
  get eventId(): string {
    return `${this.#epoch}/${this.cursor}`;
  }

  /** Undefined if subscribers with these filters get no message. */
  match(filters: AlertFilters, audience: Audience): FilterMatchChange | undefined {
    const facts = this.views.for(audience)?.facts;
    return facts && decideFilterMatchChange(filters, this.previous?.for(audience)?.facts, facts, facts.isEnd);
  }

  /** The frame (contracts/alerts/alert-stream.ts), shared by all subscribers with the same view and match. */
  message(matchChange: FilterMatchChange, audience: Audience): string {
    const view = this.views.for(audience);
    if (view === undefined) throw new Error('a private alert must not match a public subscription');
    // The message for an alert that left the audience's zones repeats only what this audience saw before.
    const shown = (matchChange === 'vanish' ? this.previous?.for(audience) : undefined) ?? view;
    const messages = this.#messages.get(shown);
    const known = messages?.[matchChange];
    if (known !== undefined) return known;
    const filter = matchChange === 'within' ? '' : `"filter":"${matchChange === 'vanish' ? 'leave' : matchChange}",`;
    const head = `{"type":"alert","epoch":"${this.#epoch}","cursor":"${this.cursor}",${filter}`;
    const body = matchChange === 'vanish' ? redactTransition(view.body, shown.facts) : view.body;
    const message = `${head}${body.slice(1)}`;
    if (this.#isRecent) this.#messages.set(shown, { ...messages, [matchChange]: message });
    return message;
  }

  /** Drops the message cache of an older entry, which few subscribers will replay. */
  dropMessageCache(): void {
    this.#isRecent = false;
    this.#messages.clear();
  }
}

/** A redacted transition for subscribers who lost access to the alert. It contains only what they already knew. */
function redactTransition(body: string, { severity, status, subject }: AlertFilterFields): string {
  const transition = parseTransition(body);
  if (transition === undefined) throw new Error('a stream entry must contain a valid transition');
  const { alert_id, rule, rule_kind, version, headline, at_us, decided_us, evidence } = transition;
  return JSON.stringify({
    alert_id,
    rule,
    rule_kind,
    subject,
    version,
    kind: 'updated',
    severity,
    status,
    headline,
    at_us,
    decided_us,
    actor: 'detection',
    position: null,
    zones: [],
    evidence: { rule_version: evidence.rule_version, readings: [] },
  } satisfies Transition);
}
