const MIN_VERSION = [20, 19];

/** Returns upgrade advice, or undefined if this Node version is supported. */
export function explainUnsupportedNode(nodeVersion) {
  const [major = 0, minor = 0] = nodeVersion.split('.').map(Number);
  if (major > MIN_VERSION[0] || (major === MIN_VERSION[0] && minor >= MIN_VERSION[1])) return undefined;
  return `Node ${nodeVersion} is too old: install Node 20.19 or newer, for instance with "nvm install 24".`;
}
