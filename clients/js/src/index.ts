export { AlertBoard, type FollowedClient } from './alert-board.ts';
export { AlertClient, type AlertClientOptions, type ClientEvents, type ClientState } from './alert-client.ts';
export type {
  ActiveAlerts,
  AlertFilter,
  AlertMessage,
  CapStatus,
  ErrorCode,
  Evidence,
  Footprint,
  GapMessage,
  Place,
  RuleKind,
  Severity,
  Shaking,
  Transition,
} from './messages.ts';
export { shakingAt, type LocalShaking } from './shaking.ts';
