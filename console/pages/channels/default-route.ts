/** What a new route is before the user changes it. */
import { notificationRouteSchema, type NotificationRoute } from '../../../contracts/operations/routes.ts';
import { slugifyName } from '../../../core/text/slugify-name.ts';
import { currentUser } from '../../api/session.ts';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { hasAcknowledgeButton, isPersonalEmail } from './channel-traits.ts';
import { defaultAudience } from './default-audience.ts';
import { RouteFormatter } from './describe-route.ts';
import type { RouteEditorChoices } from './route-editor-choices.ts';
import { unusedName } from './route-recipients.ts';

const MAX_NAME_LENGTH = 100;

export function defaultAudienceFor(
  ids: readonly string[],
  { channels, people }: RouteEditorChoices,
): NotificationRoute['to'] {
  const sendsPersonalEmail = channels.some((each) => ids.includes(each.id) && isPersonalEmail(each));
  return defaultAudience(people, sendsPersonalEmail);
}

export function defaultRoute(choices: RouteEditorChoices): NotificationRoute {
  const channels = choices.channels.filter(({ settings }) => settings.call !== true);
  const shared = channels.filter(({ zones }) => zones === null);
  const channel = shared.find(isPersonalEmail) ?? shared[0] ?? channels[0];
  const ids = channel === undefined ? [] : [channel.id];
  return notificationRouteSchema.parse({
    time_zone: userLocale.value.timeZone,
    min_severity: 'Moderate',
    to: defaultAudienceFor(ids, choices),
    channels: ids,
    all_clear: true,
    ...(channel?.zones && { zones: channel.zones }),
    ...(channel && hasAcknowledgeButton(channel) && { acknowledge_by_link: true }),
  });
}

/** The name of a route that has none: who or what it notifies. */
export function defaultRouteName(route: NotificationRoute, choices: RouteEditorChoices): string {
  const t = routeFormTexts.value;
  // Only the local part: operators can read a route's name, but not the addresses of accounts.
  const to = { ...route.to, people: route.to.people.map((person) => person.split('@')[0] ?? '') };
  const description = new RouteFormatter(route, choices, texts.value);
  const hasAudience = description.usesAudience() && to.people.length + to.roles.length > 0;
  return t.defaultName(hasAudience ? description.audience(to) : description.channels()).slice(0, MAX_NAME_LENGTH);
}

/** Ids of routes and channels are global, and those of other zones are hidden from a zone admin. */
export function unusedId(name: string, taken: readonly { readonly id: string }[]): string {
  const zone = currentUser.value?.zones?.[0]?.id.slice(0, 16) ?? '';
  const id = slugifyName(`${slugifyName(name).slice(0, 40)} ${zone}`);
  return unusedName(
    id,
    taken.map((each) => each.id),
  );
}
