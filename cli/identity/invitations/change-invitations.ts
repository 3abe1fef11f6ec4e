import { addInvitationSchema, type Invitation } from '../../../contracts/api/sessions.ts';
import * as control from '../../../control/identity/invitations/change-invitations.ts';
import { listInvitations as list } from '../../../control/identity/invitations/find-invitations.ts';
import { parseInput } from '../../../control/outcome.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { findConsole } from '../accounts/sign-in-link.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { tellDone, tellResult, type OutputOptions } from '../../output/tell.ts';
import { withStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

interface InvitationOptions extends OutputOptions {
  readonly role: string;
  readonly zone?: readonly string[];
  readonly everywhere?: boolean;
}

const PAGE = 1000;
const HEADS = ['id', 'role', 'sees', 'by', 'until'];

/** The link alone is on standard output. */
export async function addInvitation(options: InvitationOptions): Promise<void> {
  const { role, zone, everywhere = false } = options;
  if (everywhere && zone !== undefined) throw new UsageFailure('give --everywhere or --zone, not both');
  const zones = everywhere ? null : (zone ?? []);
  const input = takeOutcome(parseInput(addInvitationSchema, { role, zones }), { zones: '--zone' });
  const console = await findConsole();
  await withStores(async ({ database }) => {
    const added = takeOutcome(await control.addInvitation({ database }, localOperator(), input), { zones: '--zone' });
    const link = `${new URL('/', console).href}#join=${added.code}`;
    tellResult(options, { invitation: added.invitation, link }, [link]);
  });
}

export async function withdrawInvitation(id: string, options: OutputOptions): Promise<void> {
  await withStores(async ({ database }) => {
    takeOutcome(await control.withdrawInvitation({ database }, localOperator(), id));
    tellDone(options, { id, withdrawn: true }, `the invitation ${id} is taken back`);
  });
}

export async function listInvitations(options: OutputOptions): Promise<void> {
  await withStores(async ({ database }) => {
    const invitations: Invitation[] = [];
    for (let after: string | null | undefined; after !== null;) {
      const page = takeOutcome(await list({ database }, localOperator(), { limit: PAGE, after }));
      invitations.push(...page.items);
      after = page.next;
    }
    const rows = invitations.map(({ id, role, zones, by, expires_at: expiresAt }) => [
      ...[
        id,
        role,
        zones === null ? 'everywhere' : zones.map((zone) => zone.id).join(', ') || 'nowhere',
        by,
        expiresAt,
      ],
    ]);
    tellResult(options, { invitations }, invitations.length === 0 ? ['no invitations'] : formatTable(HEADS, rows));
  });
}
