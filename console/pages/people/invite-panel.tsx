import { useState } from 'preact/hooks';
import { invitationsApi } from '../../../contracts/api/endpoints/invitations.ts';
import { roleSchema, type Invitation, type Role } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { useSharedOrigin } from '../../api/use-shared-origin.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Form } from '../../components/form.tsx';
import { Panel, ListRow } from '../../components/layout.tsx';
import { formatLongDate } from '../../format/times.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { useZones } from '../../components/use-zones.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { formatZoneAccess } from './account-panel.tsx';
import { ZoneAccessField } from './zone-access-field.tsx';

const REFRESH_INTERVAL_MS = 15_000;

export function InvitePanel() {
  const t = texts.value.people;
  const sent = useApi(invitationsApi.list, { query: { limit: 100 }, intervalMs: REFRESH_INTERVAL_MS });
  const zones = useZones();
  const origin = useSharedOrigin();
  const [role, setRole] = useState<Role>('viewer');
  const [chosen, setChosen] = useState<readonly string[] | null>([]);
  const [created, setCreated] = useState<{ readonly code: string; readonly until: string } | undefined>(undefined);
  const [isAsking, setAsking] = useState(false);
  const create = async (access: readonly string[] | null): Promise<void> => {
    const added = await callApi(invitationsApi.add, { body: { role, zones: access } });
    setCreated({ code: added.code, until: added.invitation.expires_at });
    sent.reload();
  };
  const invite = async (): Promise<void> => {
    // If no zones exist, the invitation grants access to all zones.
    if ((await zones.resource.getOrLoad()).items.length === 0) await create(null);
    else if (chosen?.length === 0) setAsking(true);
    else await create(chosen);
  };
  const choose = <T,>(set: (value: T) => void) => {
    return (value: T): void => {
      setCreated(undefined);
      set(value);
    };
  };
  return (
    <Panel id="invite" title={t.invite}>
      <Form class="form" onSubmit={invite}>
        <div class="field">
          {t.inviteRole}
          <SegmentedControl
            label={t.roleHead}
            value={role}
            onChange={choose(setRole)}
            choices={roleSchema.options.map((value) => ({ value, text: t.role[value] }))}
          />
          <small>{t.roleDescriptions[role]}</small>
        </div>
        {zones.all.length > 0 && <ZoneAccessField zones={zones} value={chosen} onChange={choose(setChosen)} />}
        {created === undefined ? (
          <button class="btn main">{t.createInvitation}</button>
        ) : (
          <div class="field" role="status">
            {t.sendLink}
            <CopyableCode text={`${origin}/#join=${created.code}`} />
            <small>{t.linkHint(formatLongDate(Date.parse(created.until), userLocale.value))}</small>
          </div>
        )}
      </Form>
      {isAsking && (
        <Dialog
          title={t.inviteAccessTitle}
          hint={t.inviteAccessHint}
          submitLabel={t.createInvitation}
          isSubmitDisabled={chosen?.length === 0}
          secondaryAction={
            chosen?.length === 0 ? { text: t.inviteWithoutAccess, onSubmit: () => create([]) } : undefined
          }
          onSubmit={() => create(chosen)}
          onClose={() => setAsking(false)}
        >
          <ZoneAccessField zones={zones} value={chosen} onChange={setChosen} />
        </Dialog>
      )}
      {(sent.data.value?.items.length ?? 0) > 0 && (
        <ul class="sent">
          {sent.data.value?.items.map((invitation) => (
            <SentInvitation key={invitation.id} invitation={invitation} reload={sent.reload} />
          ))}
        </ul>
      )}
    </Panel>
  );
}

function SentInvitation({ invitation, reload }: { readonly invitation: Invitation; readonly reload: () => void }) {
  const t = texts.value.people;
  const { id, role, zones, created_at: createdAt } = invitation;
  const revoke = async (): Promise<void> => {
    await callApi(invitationsApi.revoke, { params: { id } }).catch(showErrorToast);
    reload();
  };
  return (
    <ListRow
      icon="clock"
      title={t.invitationGrant(t.role[role], formatZoneAccess(zones))}
      description={t.invitationPending(formatLongDate(Date.parse(createdAt), userLocale.value))}
    >
      <button class="link act" onClick={() => void revoke()}>
        {t.revokeInvitation}
      </button>
    </ListRow>
  );
}
