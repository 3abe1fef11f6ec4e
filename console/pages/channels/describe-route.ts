import type { Channel } from '../../../contracts/api/notifications.ts';
import type { RouteRecipients, NotificationRoute } from '../../../contracts/operations/routes.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { RULE_KINDS } from '../../../core/detection/rules/rule-kinds.ts';
import { PUBLIC_NTFY_HOST, PUBLIC_NTFY_LIMITS } from '../../../core/notifications/public-ntfy.ts';
import { routeKindOf } from '../../../core/notifications/route-match.ts';
import { ROLES } from '../../../core/roles.ts';
import { formatSchedule } from '../../format/schedule.ts';
import type { Texts } from '../../i18n/en.ts';
import { hasFixedRecipients, isIntegrationChannel } from './channel-traits.ts';
import type { RouteEditorChoices } from './route-editor-choices.ts';

const nameOf = (id: string, all: readonly { readonly id: string; readonly name: string }[]): string =>
  all.find((each) => each.id === id)?.name ?? id;

const isEmpty = ({ people, roles }: RouteRecipients): boolean => people.length + roles.length === 0;

export const MINIMUMS = ['Minor', 'Moderate', 'Severe', 'Extreme'] as const satisfies readonly Severity[];

export const describeMinimum = (minimum: Severity, { routes, severity }: Texts): string =>
  minimum === 'Extreme' ? routes.only(severity[minimum]) : routes.above(severity[minimum]);

/** Describes any stored route in words, including values that can be set only through the API. */
export class RouteFormatter {
  readonly #route: NotificationRoute;
  readonly #choices: RouteEditorChoices;
  readonly #t: Texts;

  constructor(route: NotificationRoute, choices: RouteEditorChoices, t: Texts) {
    this.#route = route;
    this.#choices = choices;
    this.#t = t;
  }

  filter(): string {
    const { min_severity: severity, kinds } = this.#route;
    const { routes: t, rule } = this.#t;
    if (kinds?.join() === 'quorum' && severity === undefined) return t.quakes;
    const matched = kinds?.flatMap((listed) => RULE_KINDS.filter((kind) => routeKindOf(kind) === listed));
    const types = matched?.map((kind) => (kind === 'quorum' ? t.earthquakeType : rule.kinds[kind]));
    return [severity === undefined ? t.every : describeMinimum(severity, this.#t), types && t.ofType(t.or(types))]
      .filter(Boolean)
      .join(' ');
  }

  /** The selected rules; empty for all. */
  rules(): string {
    const t = this.#t.routes;
    const names = this.#route.rules?.map((id) => this.#choices.rules.find((rule) => rule.id === id)?.headline ?? id);
    return names === undefined ? '' : t.fromRule(t.or(names));
  }

  zones(): string {
    const { all, words } = this.#choices.zones;
    const names = this.#route.zones?.map((id) => nameOf(id, all));
    return names === undefined ? words.all.toLowerCase() : this.#t.routes.or(names);
  }

  schedule(): string {
    return formatSchedule(this.#route.schedule, this.#t) || this.#t.routes.anyHour;
  }

  /** A route to a role also notifies more privileged roles, so only the least privileged one is shown. */
  audience(to: RouteRecipients, channels = this.#route.channels): string {
    const { and, routes: t } = this.#t;
    if (isEmpty(to)) return this.#find(channels).some(hasFixedRecipients) ? t.channelRecipients : t.noRecipients;
    const role = ROLES.find((each) => to.roles.includes(each));
    const names = to.people.map(
      (handle) => this.#choices.people.find((each) => each.handle === handle)?.name || handle,
    );
    return and(role === undefined ? names : [...names, t.roles[role]]);
  }

  /** False if every channel has a fixed destination, so that the audience has no effect. */
  usesAudience(ids = this.#route.channels): boolean {
    const channels = this.#find(ids);
    return channels.length < ids.length || !channels.every(hasFixedRecipients);
  }

  /** The channels that are used at once. The others are fallbacks, which `notes` names. */
  channels(ids = this.#route.channels): string {
    const names = this.#namesOf(ids);
    return this.#t.and(this.#route.every_channel ? names : names.slice(0, 1));
  }

  /** Formats a duration exactly, unlike `roundDuration`. */
  duration(seconds: number): string {
    const { span } = this.#t;
    if (seconds % 86_400 === 0) return span({ count: seconds / 86_400, unit: 'days' });
    if (seconds % 3600 === 0) return span({ count: seconds / 3600, unit: 'h' });
    return span(seconds % 60 === 0 ? { count: seconds / 60, unit: 'min' } : { count: seconds, unit: 's' });
  }

  /** Sentences for the route settings that its main sentence leaves out. */
  notes(readerTimeZone: string): readonly string[] {
    const { status, summary_at: summaryAt, remind_every_s: remindS, time_zone: timeZone, to } = this.#route;
    const { and, routes: t } = this.#t;
    const channels = this.#find(this.#route.channels);
    const names = (some: readonly Channel[]): string => and(some.map(({ name }) => name));
    const machines = channels.filter(isIntegrationChannel);
    const fixed = channels.filter(hasFixedRecipients);
    const personal = channels.filter((channel) => !hasFixedRecipients(channel));
    const reachesPeople = machines.length < this.#route.channels.length;
    const notes = this.#fallbacks();
    if (summaryAt !== undefined) {
      if (reachesPeople) notes.push(t.daily(summaryAt, timeZone));
      if (reachesPeople && machines.length > 0) notes.push(t.notSummarised(names(machines)));
    } else if (remindS !== undefined) {
      notes.push(reachesPeople ? t.reminders(this.duration(remindS)) : t.noReminders(this.duration(remindS)));
      const minimum = MINIMUMS.find((each) => each === this.#route.remind_min_severity);
      if (reachesPeople && minimum !== undefined) notes.push(t.remindersOnlyFor(describeMinimum(minimum, this.#t)));
      const isRationed = channels.some(({ where }) => where === PUBLIC_NTFY_HOST);
      if (isRationed && remindS < PUBLIC_NTFY_LIMITS.reminderGapMin * 60) notes.push(t.rationedReminders);
    }
    if (reachesPeople && summaryAt === undefined && timeZone !== readerTimeZone) {
      notes.push(timeZone === 'UTC' ? t.installationTimeZone : t.messageTimeZone(timeZone));
    }
    if (fixed.length > 0 && personal.length > 0) {
      notes.push(isEmpty(to) ? t.skipped(names(personal)) : t.fixedDestination(names(fixed)));
    }
    if (status.some((each) => each !== 'Actual')) {
      const listed = and([...new Set(status)].map((each) => t.statuses[each]));
      notes.push(status.includes('Actual') ? t.appliesTo(listed) : t.appliesOnlyTo(listed));
    }
    return notes;
  }

  #fallbacks(): string[] {
    const { every_channel: usesAll, escalation } = this.#route;
    const chains = usesAll ? [] : [this.#route, ...escalation].map(({ channels = [] }) => this.#namesOf(channels));
    const sentences = chains.flatMap((names) =>
      names.slice(1).map((name, at) => this.#t.routes.fallback(names[at] ?? '', name)),
    );
    return [...new Set(sentences)];
  }

  #namesOf(ids: readonly string[]): readonly string[] {
    return ids.map((id) => {
      const channel = this.#choices.channels.find((each) => each.id === id);
      return channel?.disabled === true ? this.#t.routes.disabledChannel(channel.name) : (channel?.name ?? id);
    });
  }

  #find(ids: readonly string[]): readonly Channel[] {
    return ids.flatMap((id) => this.#choices.channels.find((each) => each.id === id) ?? []);
  }
}
