// Who is signed in.

import { useEffect, useState } from 'preact/hooks';
import { ApiError, type Fault, faultOf, get, hasCsrfToken, responses, signIn } from './api.ts';
import { replaceAddress, type Route } from './route.ts';
import { setClock } from './text.ts';
import type { Info } from './types.ts';

export interface Session {
  isLoading?: true;
  info?: Info;
  /** Why nobody is signed in, or why a link has not changed who is. */
  fault?: Fault;
}

const ended: Fault = { detail: 'your session has ended', hint: 'sign in again' };

/** The session, and a function that reads it again. A sign-in link's code starts a new one. */
export function useSession(route: Route): [Session, () => Promise<void>] {
  const [session, setSession] = useState<Session>({ isLoading: true });
  const read = async (code?: string): Promise<void> => {
    try {
      // A link that is opened again leaves the session as it is.
      const fault = code ? await signIn(code).then(() => undefined, faultOf) : undefined;
      const info = hasCsrfToken() ? await get<Info>('/info') : undefined;
      if (info) setClock(info.now_us);
      setSession({ info, fault });
    } catch (error) {
      setSession({
        fault: error instanceof ApiError && error.status === 401 ? ended : faultOf(error),
      });
    }
  };
  const code = route.page === 'sign-in' ? route.item : undefined;
  useEffect(() => {
    if (code === undefined) return;
    setSession({ isLoading: true });
    replaceAddress('#/');
    void read(code);
  }, [code]);
  useEffect(() => {
    if (code === undefined) void read();
    responses.addEventListener('unauthorized', () =>
      setSession((last) => (last.info ? { fault: ended } : last)),
    );
    // Another tab has signed in or out.
    addEventListener('storage', ({ key }) => key?.startsWith('nexa-csrf') && void read());
  }, []);
  return [session, read];
}
