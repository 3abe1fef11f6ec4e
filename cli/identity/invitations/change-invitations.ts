import { addInvitationSchema, type Invitation } from '../../../contracts/api/sessions.ts';
import * as control from '../../../control/identity/invitations/invitations.ts';
import { listInvitations as list } from '../../../control/identity/invitations/invitations.ts';
import { parseInput } from '../../../control/outcome.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { resolveConsoleUrl } from '../accounts/sign-in-link.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printConfirmation, printNotice, printResult, type OutputOptions } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

interface InvitationOptions extends OutputOptions {
  readonly role: string;
  readonly zone?: readonly string[];
  readonly everywhere?: boolean;
}

const PAGE_SIZE = 1000;
const HEADERS = ['id', 'role', 'zones', 'invited by', 'expires'];

/** Creates an invitation and prints only its link on stdout. */
export async function addInvitation(options: InvitationOptions): Promise<void> {
  const { role, zone, everywhere = false } = options;
  if (everywhere && zone !== undefined) throw new UsageFailure('--everywhere and --zone cannot be used together');
  const zones = everywhere ? null : (zone ?? []);
  const input = unwrapOutcome(parseInput(addInvitationSchema, { role, zones }), { zones: '--zone' });
  const consoleUrl = await resolveConsoleUrl();
  await withCommandStores(async ({ database }) => {
    const added = unwrapOutcome(await control.addInvitation({ database }, localOperator(), input), { zones: '--zone' });
    const link = `${new URL('/', consoleUrl).href}#join=${added.code}`;
    printResult(options, { invitation: added.invitation, link }, [link]);
    if (zones?.length === 0) printNotice('warning: this invitation gives no access; add --zone or --everywhere');
  });
}

export async function withdrawInvitation(id: string, options: OutputOptions): Promise<void> {
  await withCommandStores(async ({ database }) => {
    unwrapOutcome(await control.withdrawInvitation({ database }, localOperator(), id));
    printConfirmation(options, { id, withdrawn: true }, `the invitation ${id} is revoked`);
  });
}

export async function listInvitations(options: OutputOptions): Promise<void> {
  await withCommandStores(async ({ database }) => {
    const invitations: Invitation[] = [];
    for (let after: string | null | undefined; after !== null;) {
      const page = unwrapOutcome(await list({ database }, localOperator(), { limit: PAGE_SIZE, after }));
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
    printResult(options, { invitations }, invitations.length === 0 ? ['no invitations'] : formatTable(HEADERS, rows));
  });
}
