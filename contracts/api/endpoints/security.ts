import { z } from 'zod';
import { AUDIT_ACTIONS } from '../audit-actions.ts';
import { auditPageSchema, auditQuerySchema } from '../audit.ts';
import { declareEndpoints } from '../endpoint.ts';
import {
  activeSessionsSchema,
  clientBlockSchema,
  clientBlocksSchema,
  loggedRequestsSchema,
  newClientBlockSchema,
  requestLogExportQuerySchema,
  requestLogQuerySchema,
  revokedSessionsSchema,
  securityEventPageSchema,
  securityEventQuerySchema,
  securitySummarySchema,
} from '../security.ts';
import { handleParams, uuidParams } from './params.ts';

const { admin } = declareEndpoints('Security', 'global');

export const securityApi = {
  getSummary: admin('GET /v1/security', 'Get traffic, rejections and anomalies of the last 24 hours', {
    reply: securitySummarySchema,
  }),
  listRequests: admin('GET /v1/requests', 'List API requests, newest first; parameters and bodies are not logged', {
    query: requestLogQuerySchema,
    reply: loggedRequestsSchema,
  }),
  exportRequests: admin('GET /v1/requests/export', 'Export up to 100,000 API requests as CSV', {
    query: requestLogExportQuerySchema,
    reply: z.string(),
    type: 'text/csv',
  }),
  listEvents: admin('GET /v1/security-events', 'List security events, newest first', {
    query: securityEventQuerySchema,
    reply: securityEventPageSchema,
  }),
  listSessions: admin('GET /v1/security/sessions', 'List the active sessions of all users', {
    reply: activeSessionsSchema,
  }),
  endSessions: admin('DELETE /v1/accounts/:handle/sessions', 'End all sessions of an account', {
    scope: 'zone',
    params: handleParams,
    reply: revokedSessionsSchema,
  }),
  listBlocks: admin('GET /v1/blocks', 'List active API blocks; they do not affect device ingest', {
    reply: clientBlocksSchema,
  }),
  block: admin('POST /v1/blocks', 'Block an address, network or country', {
    body: newClientBlockSchema,
    reply: clientBlockSchema,
    status: 201,
  }),
  unblock: admin('DELETE /v1/blocks/:id', 'Remove a block', { params: uuidParams }),
};

export const auditApi = {
  list: admin('GET /v1/audit', 'Read the audit log, newest first; reading it is logged too', {
    query: auditQuerySchema.extend({ action: z.enum(AUDIT_ACTIONS, 'is not an audit action').optional() }),
    reply: auditPageSchema,
  }),
};
