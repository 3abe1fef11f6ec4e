import { invitationsApi } from '../../../../contracts/api/endpoints/invitations.ts';
import { sendInvitationEmail } from '../../../../control/identity/accounts/account-email.ts';
import type { AccountStores } from '../../../../control/identity/accounts/stored-account.ts';
import {
  addInvitation,
  listInvitations,
  withdrawInvitation,
} from '../../../../control/identity/invitations/invitations.ts';
import type { OperationRouter } from '../../http/operation.ts';

export function addInvitationRoutes(operations: OperationRouter, stores: AccountStores): void {
  operations.bind(invitationsApi, {
    emailLink: ({ actor, params }) => sendInvitationEmail(stores, actor, params.handle),
    list: ({ actor, query }) => listInvitations(stores, actor, query),
    add: ({ actor, body, once }) => once(() => addInvitation(stores, actor, body)),
    revoke: ({ actor, params }) => withdrawInvitation(stores, actor, params.id),
  });
}
