/** The demo's earthquake rule. Other exercises, such as replays and rules on trial, come from real devices. */
export const DEMO_EARTHQUAKE_RULE = 'demo-earthquake';
/** The rule whose triggers the demo's earthquake rule counts. */
export const DEMO_SHAKING_RULE = 'demo-shaking';
