import { ACCOUNT_CASES } from './account-cases.ts';
import { ALERT_CASES } from './alert-cases.ts';
import { CREDENTIAL_CASES } from './credential-cases.ts';
import { FDSN_CASES } from './fdsn-cases.ts';
import { GATEWAY_CASES } from './gateway-cases.ts';
import { NOTIFICATION_CASES } from './notification-cases.ts';
import { OVERVIEW_CASES } from './overview-cases.ts';
import { PLACE_CASES } from './place-cases.ts';
import { RECORD_CASES } from './record-cases.ts';
import { ROLLOUT_CASES } from './rollout-cases.ts';
import { ROUTE_CASES } from './route-cases.ts';
import { TOKEN_CASES } from './token-cases.ts';
import { VISITOR_CASES } from './visitor-cases.ts';
import { VOID_CASES } from './void-cases.ts';

/** Those of accounts come last: some end the session that asks. */
export const CASES = {
  ...ROLLOUT_CASES,
  ...ROUTE_CASES,
  ...RECORD_CASES,
  ...FDSN_CASES,
  ...PLACE_CASES,
  ...GATEWAY_CASES,
  ...OVERVIEW_CASES,
  ...ALERT_CASES,
  ...TOKEN_CASES,
  ...VOID_CASES,
  ...CREDENTIAL_CASES,
  ...NOTIFICATION_CASES,
  ...VISITOR_CASES,
  ...ACCOUNT_CASES,
};
