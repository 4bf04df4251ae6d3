// The address: "#/jobs/7?state=failed". Filters and pages are part of it, so they can be linked to.

import { useEffect, useState } from 'preact/hooks';
import { withQuery } from './api.ts';

export interface Route {
  page: string;
  item: string;
  query: Record<string, string | undefined>;
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function currentRoute(): Route {
  const [path, query] = location.hash.split('?');
  const [, page = '', item = ''] = path.split('/');
  return { page, item: decoded(item), query: Object.fromEntries(new URLSearchParams(query)) };
}

export function useRoute(): Route {
  const [route, setRoute] = useState(currentRoute);
  useEffect(() => {
    const follow = (): void => setRoute(currentRoute());
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return route;
}

/** The current address with other parameters, on the first page unless they have a cursor. */
export function addressWith(changed: Route['query']): string {
  const query = { ...currentRoute().query, cursor: undefined, ...changed };
  return withQuery(location.hash.split('?')[0] || '#/', query);
}

/** Changes the address without a new entry in the browser's history. */
export function replaceAddress(address: string): void {
  history.replaceState(null, '', address);
  dispatchEvent(new HashChangeEvent('hashchange'));
}
