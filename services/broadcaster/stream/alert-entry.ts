import { parseTransition, type Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { Cursor } from '../../../contracts/alerts/cursor.ts';
import { decideMatchChange, type AlertFilters, type MatchChange } from '../../../core/alerts/alert-filter.ts';
import type { AlertFacts } from '../views/alert-facts.ts';
import type { AlertView, AlertViews } from '../views/alert-views.ts';
import type { Audience } from '../views/audience.ts';

/** An alert stream entry, with its serialised messages for subscribers. */
export class AlertEntry {
  readonly at: Cursor;
  readonly views: AlertViews;
  /** The alert's previous transition; undefined for a new alert, or if it is no longer known. */
  readonly previous: AlertViews | undefined;
  readonly #epoch: string;
  readonly #messages = new Map<AlertView, Partial<Record<MatchChange, string>>>();
  #isRecent = true;

  constructor(epoch: string, at: Cursor, views: AlertViews, previous: AlertViews | undefined) {
    this.#epoch = epoch;
    this.at = at;
    this.views = views;
    this.previous = previous;
  }

  get facts(): AlertFacts {
    return this.views.full.facts;
  }

  get before(): AlertFacts | undefined {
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
  match(filters: AlertFilters, audience: Audience): MatchChange | undefined {
    const facts = this.views.for(audience)?.facts;
    return facts && decideMatchChange(filters, this.previous?.for(audience)?.facts, facts, facts.isEnd);
  }

  /** The frame (contracts/alerts/alert-stream.ts), shared by all subscribers with the same view and match. */
  message(matchChange: MatchChange, audience: Audience): string {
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
function redactTransition(body: string, { severity, status, subject }: AlertFacts): string {
  const transition = parseTransition(body);
  if (transition === undefined) throw new Error('a stream entry must contain a valid transition');
  const { alert_id, rule, rule_kind, version, headline, at_us, decided_us, evidence } = transition;
  return JSON.stringify({
    ...{ alert_id, rule, rule_kind, subject, version, kind: 'updated', severity, status, headline, at_us, decided_us },
    ...{ actor: 'detection', position: null, zones: [] },
    evidence: { rule_version: evidence.rule_version, readings: [] },
  } satisfies Transition);
}
