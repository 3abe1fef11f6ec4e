import { OPERATION_ERROR_STATUS, type OperationErrorCode } from '../../contracts/operations/error-codes.ts';
import { createOpenApiDocument } from './api-document.ts';

const HEAD = `# API

The console uses this REST API, and so can your programs. It listens on port 8082. The running platform describes every request and response
at \`/docs\`, and as OpenAPI 3.1 at \`/docs/json\`. \`npm run docs:api\` writes this page from the code.

## A first request

Create an API token for your program, and send it as a bearer token:

\`\`\`
export TELLTALE_TOKEN=$(telltale machine-tokens add my-script --account admin --scope operate --ttl 90d)
curl -H "Authorization: Bearer $TELLTALE_TOKEN" 'http://127.0.0.1:8082/v1/devices?limit=10'
curl -H "Authorization: Bearer $TELLTALE_TOKEN" 'http://127.0.0.1:8082/v1/alerts?state=active'
curl -H "Authorization: Bearer $TELLTALE_TOKEN" -H 'Content-Type: application/json' \\
  -d '{"id":"dev-101","position":{"type":"Point","coordinates":[-99.13,19.43]}}' http://127.0.0.1:8082/v1/devices
\`\`\`

A token can \`read\`, \`operate\` or \`administer\`, which gives it the role viewer, operator or admin, but never more permissions than its account: see [Users and permissions](people.md#api-tokens).
[examples/api-client.ts](../examples/api-client.ts) is a program with types made from \`/docs/json\`.

## Conventions

- **Lists** have \`items\` and \`next\`. Pass \`next\` as \`after\` to get the next page, and \`limit\` for its size. Unknown query parameters are ignored.
- **Concurrent changes**: a response has an \`ETag\`. Send it back as \`If-Match\` with a change; if the resource has changed since, you get \`version-mismatch\`.
- **Safe retries**: send an \`Idempotency-Key\` with a \`POST\` that creates something. The same key and request get the same status and body again.
- **Zones**: you see only resources in your zones. Anything else returns \`not-found\`, as if it did not exist.
- **Role and scope** of each request are listed below, and in OpenAPI as \`x-role\` and \`x-scope\`. \`global\` needs access to all zones, \`zone\` is
  [limited to yours](people.md#zones), \`self\` concerns your own account, sessions or jobs, \`public\` needs no token,
  and \`gateway\` needs a [gateway's credential](sensor-formats.md#control-protocol).
- **Errors** are \`application/problem+json\` (RFC 9457) with a stable \`code\`, a human-readable \`detail\`, and usually \`errors\` that name each invalid field.
- **Limits**: JSON may be 64 levels deep, with 10,000 fields in an object and 1.5 million lists and objects. At most 100 errors are listed.
- **Live alerts** come over \`/ws/alerts\`, as the [alert stream](alerts.md) describes. A signed-in user gets a token for it from \`POST /v1/sessions/alerts-token\`.
- **API tokens** get 403 from \`POST /v1/sessions/alerts-token\`, \`POST /v1/tokens\` and \`GET /v1/me\`, which need a signed-in user. For live alerts, a program
  connects to the broadcaster with a token from \`telltale token\`. To check its API token, it can call \`GET /v1/zones\`, which lists the
  zones that it sees.
`;

const MEANINGS: Readonly<Record<OperationErrorCode, string>> = {
  forbidden: 'your role or zones do not allow it',
  'not-found': 'it does not exist, or lies outside your zones',
  'schema-invalid': '`errors` says which field is invalid and why',
  'decided-by-setting': 'a setting of the installation takes precedence',
  'zone-in-use': 'rules use the zone, or something names the site',
  'payload-too-large': 'the body is too large, or the request exceeds the limit that `detail` states',
  'version-mismatch': 'it was changed concurrently: fetch it again',
  'idempotency-key-used': 'the key belongs to another request, or to one that is still running',
  'device-retired': 'the id and keys of a retired device cannot be used again',
  'device-erasing': 'the device is being erased: its id is free once that has finished',
  'device-has-records':
    'the device has a review, a calibration or a quorum vote, or belongs to the demo, so it cannot be erased',
  'key-invalid': 'the key is not a point on P-256, or its id is not allowed',
  'key-exists': 'this device has used the key id, or some device has used the key',
  'too-many-keys': 'two keys are active or will be: revoke one first',
  'network-too-wide': 'repeat the request with `force` to confirm',
  'alert-over': 'the alert has ended or was cancelled',
  'too-many-voids': 'the metric has reached its limit of voids',
  'metric-unknown': 'the device has no such metric',
  'readings-deleted': 'the export would be empty: its readings are past their retention period',
  'readings-pending': 'the export would be empty: the readings of the earthquake are not stored yet',
  'nothing-to-export': 'the export would be empty: `detail` says why',
  'unit-unchanged': 'the metric already has this unit',
  'too-many-metrics': 'a device has at most 64 metrics',
  unauthorized: 'no valid token',
  'second-factor-needed': 'the password was right: send `challenge` with a code to `POST /v1/sessions`',
  'code-wrong': 'the two-factor code is wrong',
  'second-factor-missing': 'admins must use two-factor authentication',
  'session-stolen': 'an old refresh token was used again, so the session was ended: sign in again',
  'quota-exceeded': 'too many requests: try again after `retry_after_s`',
  blocked: 'this address, account or token is blocked for a while: see [Security](security.md#api-clients)',
  'too-late': 'the job can no longer be stopped',
  'account-exists': 'the username or email address is taken',
  'upgrade-unfinished': 'a service of an older release still runs: finish the [upgrade](upgrading.md) first',
  'last-admin': 'at least one admin has to remain',
  'reauthentication-needed': 'sign in again, then repeat the change within 15 minutes',
  'identity-in-use': 'the single sign-on identity is linked to another account',
  'no-provider': 'single sign-on is not configured',
  'provider-unavailable': 'the identity provider cannot be reached',
  'last-sign-in-method': 'set a password before you unlink single sign-on',
  'no-mail': 'the account has no email address, or no mail server is set up',
  'channel-used': 'routes use the channel',
  'drill-at-night': 'confirm that people may be woken',
  'rule-exists': 'another rule has this id',
  'device-exists': 'another device has this id',
  'channel-exists': 'another channel has this id',
  'route-exists': 'another route has this id',
  'gateway-exists': 'another gateway has this id',
  'place-exists': 'another place has this name',
  'password-missing': 'an admin who connects from another machine must set a password first',
  'temporary-reduced-capacity': 'a store or service is down or overloaded: try again shortly',
  'account-disabled': 'an admin must enable the account first',
  'channel-disabled': 'enable the channel before you test it',
  'gateway-revoked': 'revocation is permanent: add a gateway with another id',
  'too-many-sensors': 'the gateway cannot adopt more sensors: add another gateway',
  'firmware-exists': 'this image, or another with its board and version, is already uploaded',
  'firmware-in-use': 'an unfinished rollout needs the image',
  'nothing-to-roll-out': 'every selected device would be skipped: `detail` says why',
  'rollout-over': 'the rollout is done or cancelled: start a new one',
  'too-many-places': 'the limit of named places is reached: delete one first',
  'too-many-subscribers': 'the limit of push subscribers is reached: raise `TELLTALE_API_PUSH_MAX_SUBSCRIBERS`',
  'push-service-unknown': "the browser's push service is not known: add it to `TELLTALE_API_PUSH_SERVICES`",
  'drill-running': 'wait for the public drill to end, or end it',
  'earthquake-active': 'start the drill after the real earthquake alert has ended',
  'drill-over': 'the drill has already ended',
  'delivery-waits': 'the notification has not been sent yet',
};

/** Errors of the HTTP layer, which any request can get. */
const HTTP_ERRORS = [
  '| `malformed-request` | 400 | the request cannot be parsed, such as a body that is not valid JSON |',
  '| `unsupported-media-type` | 415 | the request does not accept this `Content-Type` |',
  '| `headers-too-large` | 431 | the headers are too large |',
  '| `fault` | 500 | internal error: the log of the API has the details |',
];

function describeCodes(): readonly string[] {
  const rows = Object.entries(OPERATION_ERROR_STATUS).map(
    ([code, status]) => `| \`${code}\` | ${status} | ${MEANINGS[code as OperationErrorCode]} |`,
  );
  return ['## Error codes', '', '| code | status | meaning |', '| --- | --- | --- |', ...rows, ...HTTP_ERRORS, ''];
}

export async function renderApiReferencePage(): Promise<string> {
  const { paths } = await createOpenApiDocument();
  const requests = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { tags, summary, 'x-role': role, 'x-scope': scope }]) => ({
      tag: tags[0] ?? '',
      role: role ?? (scope === 'gateway' ? 'none' : 'anyone'),
      scope,
      row: `\`${method.toUpperCase()} ${path}\``,
      summary,
    })),
  );
  const tags = [...new Set(requests.map(({ tag }) => tag))].sort();
  const sections = tags.flatMap((tag) => [
    `### ${tag}`,
    '',
    '| request | role | scope | |',
    '| --- | --- | --- | --- |',
    ...requests
      .filter((request) => request.tag === tag)
      .map(({ row, role, scope, summary }) => `| ${row} | ${role} | ${scope} | ${summary.replaceAll('<', '&lt;')} |`),
    '',
  ]);
  return [HEAD, '## Requests', '', ...sections, ...describeCodes()].join('\n');
}
