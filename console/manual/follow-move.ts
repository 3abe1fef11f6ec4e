/** Browsers do not send the anchor to the server, so only the page can redirect the address of a moved section. */
function followMove(): void {
  const notice = document.getElementById(location.hash.slice(1));
  const link = notice?.closest('.moved')?.querySelector('a') ?? document.querySelector('.moved:not([id]) a');
  if (link instanceof HTMLAnchorElement) location.replace(link.href);
}

addEventListener('hashchange', followMove);
followMove();
