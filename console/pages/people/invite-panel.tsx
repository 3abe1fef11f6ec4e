import { useState } from 'preact/hooks';
import { z } from 'zod';
import {
  addedInvitationSchema,
  invitationsSchema,
  roleSchema,
  type Invitation,
  type Role,
} from '../../../contracts/api/sessions.ts';
import { zonesSchema } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { formatLongDay } from '../../format/times.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { Icon } from '../../components/icon.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { reader, texts } from '../../i18n/texts.ts';
import { formatZoneAccess } from './account-panel.tsx';

const EVERY_MS = 15_000;

/** Creates invitation links and lists the unused ones. */
export function InvitePanel() {
  const t = texts.value.people;
  const sent = useResource(
    'invitations',
    (signal) => callApi(invitationsSchema, '/v1/invitations?limit=100', { signal }),
    EVERY_MS,
  );
  const zones = useResource('zones', (signal) => callApi(zonesSchema, '/v1/zones?limit=1000', { signal }));
  const [role, setRole] = useState<Role>('viewer');
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const [created, setCreated] = useState<{ readonly link: string; readonly until: string } | undefined>(undefined);
  const invite = async (): Promise<void> => {
    // If no zones exist, the invitation grants access to all zones.
    const body = { role, zones: zones.data.value?.items.length === 0 ? null : chosen };
    try {
      const added = await callApi(addedInvitationSchema, '/v1/invitations', { method: 'POST', body });
      setCreated({ link: `${location.origin}/#join=${added.code}`, until: added.invitation.expires_at });
      sent.reload();
    } catch (error) {
      showErrorToast(error);
    }
  };
  const choose = <T,>(set: (value: T) => void) => {
    return (value: T): void => {
      setCreated(undefined);
      set(value);
    };
  };
  return (
    <section class="panel" aria-labelledby="invite">
      <header>
        <h2 id="invite">{t.invite}</h2>
      </header>
      <form
        class="form"
        onSubmit={(event) => {
          event.preventDefault();
          void invite();
        }}
      >
        <div class="field">
          {t.as}
          <SegmentedControl
            label={t.roleHead}
            value={role}
            onChange={choose(setRole)}
            choices={roleSchema.options.map((value) => ({ value, text: t.role[value] }))}
          />
          <small>{t.may[role]}</small>
        </div>
        {(zones.data.value?.items.length ?? 0) > 0 && (
          <div class="field" role="group" aria-label={t.zones}>
            {t.for}
            <div class="zones">
              {zones.data.value?.items.map(({ id, name }) => (
                <label key={id}>
                  <input
                    type="checkbox"
                    checked={chosen.includes(id)}
                    onChange={() =>
                      choose(setChosen)(chosen.includes(id) ? chosen.filter((each) => each !== id) : [...chosen, id])
                    }
                  />
                  {name}
                </label>
              ))}
            </div>
          </div>
        )}
        {created === undefined ? (
          <button class="btn main">{t.makeLink}</button>
        ) : (
          <div class="field" role="status">
            {t.sendLink}
            <CopyableCode text={created.link} />
            <small>{t.linkHint(formatLongDay(Date.parse(created.until), reader.value))}</small>
          </div>
        )}
      </form>
      {(sent.data.value?.items.length ?? 0) > 0 && (
        <ul class="sent">
          {sent.data.value?.items.map((invitation) => (
            <SentInvitation key={invitation.id} invitation={invitation} reload={sent.reload} />
          ))}
        </ul>
      )}
    </section>
  );
}

function SentInvitation({ invitation, reload }: { readonly invitation: Invitation; readonly reload: () => void }) {
  const t = texts.value.people;
  const { id, role, zones, created_at: createdAt } = invitation;
  const revoke = async (): Promise<void> => {
    await callApi(z.unknown(), `/v1/invitations/${id}`, { method: 'DELETE' }).catch(showErrorToast);
    reload();
  };
  return (
    <li class="row">
      <Icon name="clock" />
      <div>
        <h3>{t.invited(t.role[role], formatZoneAccess(zones))}</h3>
        <p>{t.notOpened(formatLongDay(Date.parse(createdAt), reader.value))}</p>
      </div>
      <button class="link act" onClick={() => void revoke()}>
        {t.takeBack}
      </button>
    </li>
  );
}
