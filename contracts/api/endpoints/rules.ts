import { z } from 'zod';
import { muteRequestSchema } from '../../operations/rules.ts';
import { pageQuerySchema } from '../common.ts';
import { deviceLimitsSchema, limitChangesSchema, limitsCheckSchema, setLimitsSchema } from '../device-limits.ts';
import { declareEndpoints, withWarnings } from '../endpoint.ts';
import { healthQuerySchema } from '../health.ts';
import { jobSchema, startBacktestSchema } from '../jobs.ts';
import { limitInputSchema, limitsQuerySchema, limitsSchema, savedLimitSchema } from '../limits.ts';
import { checkedLimitSchema, limitCheckQuerySchema, metricAlertingSchema } from '../metric-alerting.ts';
import { addedRuleSetSchema, ruleSetCheckSchema, ruleSetSchema } from '../rule-sets.ts';
import {
  deletedRuleSchema,
  mutedRuleSchema,
  ruleDefinitionSchema,
  ruleEnabledSchema,
  ruleResourceSchema,
  rulesSchema,
  ruleTemplatesSchema,
  ruleValidationResultSchema,
  savedRuleSchema,
} from '../zones-and-rules.ts';
import { deviceParams, metricParams } from './devices.ts';
import { slugParams } from './params.ts';

const { viewer, operator } = declareEndpoints('Rules');
const params = slugParams;
const devices = z.stringbool().optional().describe('Adds the devices that each rule watches.');
const rule = { params, reply: ruleResourceSchema, versioned: true } as const;
const saved = { body: ruleDefinitionSchema, reply: savedRuleSchema, versioned: true } as const;

export const rulesApi = {
  list: viewer('GET /v1/rules', 'List rules', {
    query: pageQuerySchema.extend({ devices }),
    reply: rulesSchema,
    shared: true,
  }),
  add: operator('POST /v1/rules', 'Add a rule', { ...saved, status: 201 }),
  get: viewer('GET /v1/rules/:id', 'Get a rule', rule),
  update: operator('PUT /v1/rules/:id', 'Change a rule', { ...saved, params }),
  setEnabled: operator('PATCH /v1/rules/:id', 'Enable or disable a rule; disabling cancels its active alerts', {
    ...rule,
    body: ruleEnabledSchema,
    ...withWarnings(ruleResourceSchema),
  }),
  delete: operator('DELETE /v1/rules/:id', 'Delete a rule and cancel its alerts', {
    params,
    ...withWarnings(deletedRuleSchema),
  }),
  listVersions: viewer('GET /v1/rules/:id/versions', 'List all versions of a rule, newest first', {
    params,
    query: pageQuerySchema,
    reply: rulesSchema,
  }),
  listTemplates: viewer('GET /v1/rule-templates', 'List templates for new rules', { reply: ruleTemplatesSchema }),
  check: operator('POST /v1/rules/checks', 'Validate a rule without saving it', {
    body: ruleDefinitionSchema,
    reply: ruleValidationResultSchema,
  }),
  mute: operator('POST /v1/rules/:id/mutes', 'Mute a rule temporarily', {
    params,
    body: muteRequestSchema,
    reply: mutedRuleSchema,
    status: 201,
  }),
  unmute: operator('DELETE /v1/rules/:id/mutes', 'Unmute a rule', {
    params,
    query: z.object({ device: z.string().optional().describe('Ends the mute only for this device') }),
    reply: mutedRuleSchema,
  }),
  addSet: operator('POST /v1/rule-sets', 'Add several rules, such as those of a template: all or none', {
    body: ruleSetSchema,
    reply: addedRuleSetSchema,
    status: 201,
  }),
  checkSet: operator(
    'POST /v1/rule-sets/checks',
    'Validate several rules together without saving them, and check whether the fleet can reach their quorums',
    { query: healthQuerySchema.extend({ devices }), body: ruleSetSchema, reply: ruleSetCheckSchema },
  ),
  listLimits: viewer('GET /v1/devices/:id/limits', 'List the limits that rules set for the metrics of a device', {
    params: deviceParams,
    reply: deviceLimitsSchema,
  }),
  setLimits: operator('PUT /v1/devices/:id/limits', 'Set the temperature range of a device', {
    params: deviceParams,
    body: setLimitsSchema,
    reply: limitChangesSchema,
  }),
  checkLimits: operator('POST /v1/devices/:id/limits/checks', 'List the rules that setting these limits would change', {
    params: deviceParams,
    query: healthQuerySchema,
    body: setLimitsSchema,
    reply: limitsCheckSchema,
  }),
  backtest: operator('POST /v1/rules/backtests', 'Backtest a rule against its active version; sends no notifications', {
    body: startBacktestSchema,
    reply: jobSchema,
    status: 202,
  }),
};

export const limitsApi = {
  list: viewer('GET /v1/limits', 'List limits', { query: limitsQuerySchema, reply: limitsSchema, shared: true }),
  set: operator('PUT /v1/limits', 'Set a limit, or the offline switch, for all devices, a site or one device', {
    query: healthQuerySchema,
    body: limitInputSchema,
    reply: savedLimitSchema,
  }),
  check: operator('POST /v1/limits/checks', 'Preview a limit without saving it', {
    query: limitCheckQuerySchema,
    body: limitInputSchema,
    reply: checkedLimitSchema,
  }),
  describeAlerting: viewer(
    'GET /v1/devices/:id/metrics/:metric/alerting',
    'Get the limits and rules that watch a metric of a device, and who is notified',
    { params: metricParams, reply: metricAlertingSchema },
  ),
};
