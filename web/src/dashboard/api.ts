// Requests to nexad. Addresses are relative, so that a proxy may serve the page below any path.

export interface Fault {
  detail: string;
  hint?: string;
  pointer?: string;
  line?: number;
}

/** An error response, or status 0 if there was none. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    readonly problem: Fault & { errors?: Fault[] },
  ) {
    super(problem.detail);
  }
}

type Query = Record<string, string | number | boolean | undefined>;

/** Empty parameters are left out. */
export function withQuery(path: string, query: Query): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== '');
  const text = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString();
  return text ? `${path}?${text}` : path;
}

export const urlOf = (path: string): string => `api/v1${path}`;
export const nodePath = (name: string): string => `/nodes/${encodeURIComponent(name)}`;

// Unlike the cookie, this is not shared with the other ports of the host.
const csrfKey = `nexa-csrf ${location.pathname}`;
export const hasCsrfToken = (): boolean => localStorage.getItem(csrfKey) !== null;

/** Is told of each response's status. */
export const responses = new EventTarget();

export async function request(path: string, options: RequestInit = {}): Promise<Response> {
  const headers = { 'Nexa-CSRF': localStorage.getItem(csrfKey) ?? '', ...options.headers };
  const response = await fetch(urlOf(path), { ...options, headers }).catch(() => undefined);
  if (!response) throw new ApiError(0, { detail: 'nexad does not respond' });
  if (response.ok) return response;
  if (response.status === 401) responses.dispatchEvent(new Event('unauthorized'));
  const problem = await response.json().catch(() => ({ detail: `HTTP status ${response.status}` }));
  throw new ApiError(response.status, problem);
}

export async function get<T>(path: string, timeoutMs = 120_000): Promise<T> {
  return (await request(path, { signal: AbortSignal.timeout(timeoutMs) })).json();
}

/** A form or a file is sent as it is, anything else as JSON. */
export async function send<T>(
  method: string,
  path: string,
  body?: object,
  headers: Record<string, string> = {},
): Promise<T> {
  const options =
    body instanceof FormData || body instanceof Blob
      ? { body, headers }
      : { body: JSON.stringify(body), headers: { 'Content-Type': 'application/json', ...headers } };
  return (await request(path, { method, ...options })).json();
}

export async function signIn(code: string): Promise<void> {
  localStorage.setItem(csrfKey, (await send<{ csrf: string }>('POST', '/session', { code })).csrf);
}

/** The token itself is not kept. */
export async function signInWithToken(token: string): Promise<void> {
  const headers = { Authorization: `Bearer ${token}` };
  await signIn((await send<{ code: string }>('POST', '/sign-in-links', {}, headers)).code);
}

export async function signOut(): Promise<void> {
  await send('DELETE', '/session');
  localStorage.removeItem(csrfKey);
}

export function faultOf(error: unknown): Fault {
  return error instanceof ApiError ? error.problem : { detail: String(error) };
}
