const MIN_MAJOR = 26;

/** Returns upgrade advice, or undefined if this Node version is supported. */
export function explainUnsupportedNode(nodeVersion) {
  if (Number.parseInt(nodeVersion, 10) >= MIN_MAJOR) return undefined;
  return `Node ${nodeVersion} is too old: install Node ${MIN_MAJOR} or newer, for instance with "nvm install ${MIN_MAJOR}".`;
}
