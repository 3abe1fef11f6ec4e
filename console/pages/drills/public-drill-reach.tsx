import type { PublicDrillPlan } from '../../../contracts/api/drills.ts';
import type { AsyncResource } from '../../api/use-resource.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { publicDrillTexts } from '../../i18n/public-drill.ts';

export function PublicDrillReach({ plan }: { readonly plan: AsyncResource<PublicDrillPlan> }) {
  const t = publicDrillTexts.value;
  return (
    <AsyncContent from={plan}>
      {({ page, push_subscribers: push, email_subscribers: email, routes }) => (
        <>
          <p>{t.reaches}</p>
          <ul class="reach">
            {page && <li>{t.page}</li>}
            {page && <li>{t.push(push)}</li>}
            <li>{t.email(email)}</li>
            {routes.map(({ name, channels }) => (
              <li key={name}>{t.route(name, channels.map((each) => each.name).join(', '))}</li>
            ))}
          </ul>
          {routes.length === 0 && <p>{t.noRoutes}</p>}
        </>
      )}
    </AsyncContent>
  );
}
