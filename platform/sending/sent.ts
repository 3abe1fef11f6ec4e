import type { SendFailure, SendResult } from '../../core/notifications/delivery.ts';

export type { SendFailure, SendResult as Sent };

export const sendFailure = (
  failure: string,
  concerns: SendFailure['concerns'],
  more: Partial<SendFailure> = {},
): SendResult => ({
  ok: false,
  failure,
  concerns,
  ...more,
});
