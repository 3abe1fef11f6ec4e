import { createSearch, type SearchHit, type SearchSection, SECTIONS_FILE } from './search.ts';

function renderHit({ address, page, heading, excerpt }: SearchHit): HTMLElement {
  const link = document.createElement('a');
  link.href = address;
  link.textContent = heading === page ? page : `${page} › ${heading}`;
  const text = document.createElement('p');
  text.textContent = excerpt;
  const item = document.createElement('li');
  item.append(link, text);
  return item;
}

function describeHits(count: number, query: string): string {
  if (count === 0) return `Nothing was found for “${query}”. Try other words, or choose a page from the menu.`;
  return `${count === 1 ? 'One result' : `The ${count} best results`} for “${query}”:`;
}

function showStatus(text: string): void {
  document.querySelector('#search-status')?.replaceChildren(text);
}

async function showHits(query: string): Promise<void> {
  document.title = `${query} - ${document.title}`;
  document.querySelector('search input')?.setAttribute('value', query);
  showStatus('Searching…');
  const response = await fetch(SECTIONS_FILE);
  const hits = createSearch((await response.json()) as SearchSection[])(query);
  document.querySelector('#search-results')?.replaceChildren(...hits.map(renderHit));
  showStatus(describeHits(hits.length, query));
}

const query = new URLSearchParams(location.search).get('q')?.trim();
if (query) showHits(query).catch(() => showStatus('The search could not be loaded. Reload the page to try again.'));
else showStatus('Type a question or a few words into the search box.');
