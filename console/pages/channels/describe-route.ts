import type { Channel } from '../../../contracts/api/notifications.ts';
import type { RouteRecipients, NotificationRoute } from '../../../contracts/operations/routes.ts';
import { RULE_KINDS } from '../../../core/detection/rules/rule-kinds.ts';
import { routeKindOf } from '../../../core/notifications/route-match.ts';
import { ROLES } from '../../../core/roles.ts';
import { formatSchedule } from '../../format/schedule.ts';
import type { Texts } from '../../i18n/en.ts';
import { hasFixedRecipients, isIntegrationChannel } from './channel-traits.ts';
import type { RouteEditorChoices } from './route-editor-choices.ts';

const nameOf = (id: string, all: readonly { readonly id: string; readonly name: string }[]): string =>
  all.find((each) => each.id === id)?.name ?? id;

const isEmpty = ({ people, roles }: RouteRecipients): boolean => people.length + roles.length === 0;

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
    const matched = kinds?.flatMap((listed) => RULE_KINDS.filter((kind) => routeKindOf(kind) === listed));
    const types = matched?.map((kind) => (kind === 'quorum' ? t.earthquakeType : rule.kinds[kind]));
    return [severity === undefined ? t.every : t.above(this.#t.severity[severity]), types && t.ofType(t.or(types))]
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
    return this.#t.routes.or((this.#route.zones ?? []).map((id) => nameOf(id, this.#choices.zones)));
  }

  schedule(): string {
    return formatSchedule(this.#route.schedule, this.#t);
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

  channels(ids = this.#route.channels): string {
    const { and, routes: t } = this.#t;
    const names = ids.map((id) => {
      const channel = this.#choices.channels.find((each) => each.id === id);
      return channel?.disabled === true ? t.disabledChannel(channel.name) : (channel?.name ?? id);
    });
    return this.#route.every_channel ? and(names) : names.reduce((earlier, name) => t.fallback(earlier, name));
  }

  /** Describes all escalation steps in the order in which they fall due. */
  escalation(): string {
    const t = this.#t.routes;
    const steps = this.#route.escalation
      .toSorted((a, b) => a.after_s - b.after_s)
      .map(({ after_s: afterS, to, channels }) => {
        const audience = this.usesAudience(channels) ? ` ${t.to} ${this.audience(to, channels)}` : '';
        const by = channels !== undefined || audience === '' ? ` ${t.by} ${this.channels(channels)}` : '';
        return `${t.escalationDelay(this.duration(afterS))}${audience}${by}`;
      });
    return t.escalate(steps.join('; '));
  }

  /** Formats a duration exactly, unlike `roundDuration`. */
  duration(seconds: number): string {
    const { span } = this.#t;
    if (seconds % 86_400 === 0) return span({ count: seconds / 86_400, unit: 'days' });
    if (seconds % 3600 === 0) return span({ count: seconds / 3600, unit: 'h' });
    return span(seconds % 60 === 0 ? { count: seconds / 60, unit: 'min' } : { count: seconds, unit: 's' });
  }

  /** Sentences for the route settings that have no inline control. */
  notes(): readonly string[] {
    const { status, summary_at: summaryAt, remind_every_s: remindS, time_zone: timeZone, to } = this.#route;
    const { and, routes: t } = this.#t;
    const channels = this.#find(this.#route.channels);
    const names = (some: readonly Channel[]): string => and(some.map(({ name }) => name));
    const machines = channels.filter(isIntegrationChannel);
    const fixed = channels.filter(hasFixedRecipients);
    const personal = channels.filter((channel) => !hasFixedRecipients(channel));
    const reachesPeople = machines.length < this.#route.channels.length;
    const notes: string[] = [];
    if (summaryAt !== undefined) {
      if (reachesPeople) notes.push(t.daily(summaryAt, timeZone));
      if (reachesPeople && machines.length > 0) notes.push(t.notSummarised(names(machines)));
    } else if (remindS !== undefined) {
      notes.push(reachesPeople ? t.reminders(this.duration(remindS)) : t.noReminders(this.duration(remindS)));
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

  #find(ids: readonly string[]): readonly Channel[] {
    return ids.flatMap((id) => this.#choices.channels.find((each) => each.id === id) ?? []);
  }
}
