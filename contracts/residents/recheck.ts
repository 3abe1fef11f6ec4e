/**
 * On `GET /v1/public`: after how many milliseconds silent stations could first change an area's state. In the body, it
 * would change the ETag with every answer.
 */
export const RECHECK_HEADER = 'x-telltale-recheck-ms';
