/**
 * Replaces a blank page with the server's explanation when a misconfigured reverse proxy keeps the console from
 * loading. Browsers send `Origin` for module scripts, which the API then rejects. This is a classic script, so it must
 * not import anything.
 */
async function showRejection(url: string): Promise<void> {
  // A same-origin GET would carry no `Origin`.
  const response = await fetch(url, { method: 'POST' });
  if (response.status !== 403) return;
  const { detail } = (await response.json()) as { detail: string };
  document.body.replaceChildren(
    Object.assign(document.createElement('p'), { role: 'alert', textContent: `Telltale: ${detail}` }),
  );
}

addEventListener(
  'error',
  ({ target }) => {
    if (target instanceof HTMLScriptElement) void showRejection(target.src);
  },
  { capture: true },
);
