export { AlertBoard, type FollowedClient } from './alert-board.ts';
export { AlertClient } from './alert-client.ts';
export type { AlertClientOptions, ClientEvents, ClientState } from './client-types.ts';
export { fcmTopic, type FcmTopicOptions } from './fcm-topic.ts';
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
  WarningHistory,
} from './messages.ts';
export { placeWarning, type PlaceWarning, type PlaceWarningOptions, type Told } from './place-warning.ts';
export { shakingAt, type LocalShaking } from './shaking.ts';
