import type { ChannelType } from '../../../contracts/operations/channels.ts';
import { email } from './email.ts';
import { pagerduty } from './pagerduty.ts';
import { push } from './push.ts';
import { pushover } from './pushover.ts';
import { telegram } from './telegram.ts';
import { twilio } from './twilio.ts';
import type { ChannelTypeDefinition } from './type-definition.ts';
import { webhook } from './webhook.ts';

const TYPES: { readonly [Kind in ChannelType]: ChannelTypeDefinition<Kind> } = {
  email,
  webhook,
  push,
  telegram,
  pushover,
  pagerduty,
  twilio,
};

export const channelTypeDefinitionOf = <Kind extends ChannelType>(kind: Kind): ChannelTypeDefinition<Kind> =>
  TYPES[kind];
