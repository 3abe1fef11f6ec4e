import type { SendFailure, Sent } from '../../core/notifications/delivery.ts';

export type { SendFailure, Sent };

export const failed = (failure: string, concerns: SendFailure['concerns'], more: Partial<SendFailure> = {}): Sent => ({
  ok: false,
  failure,
  concerns,
  ...more,
});
