// Keeps pages current: an event from nexad makes them read their data again.

import { useEffect, useState } from 'preact/hooks';
import { ApiError, type Fault, faultOf, get, urlOf } from './api.ts';

export type Connection = 'connecting' | 'live' | 'lost';

const changes = new EventTarget();
/** With `urgent`, pages do not wait for their usual interval. */
export function refresh(urgent = true): void {
  changes.dispatchEvent(new CustomEvent('change', { detail: urgent }));
}

const retryMs = 2000;
const longestRestMs = 15_000;
/** Earnings and reputation change without an event, and a dead connection gives no error. */
const pollMs = 10_000;

/** Follows the event stream until the returned function is called. */
function follow(report: (state: Connection) => void): () => void {
  let stream: EventSource | undefined;
  let timer = 0;
  let hasEnded = false;
  const close = (): void => {
    stream?.close();
    clearTimeout(timer);
  };
  const lose = (): void => {
    close();
    if (hasEnded) return;
    report('lost');
    // The stream does not say why it has ended. If the session has, this request finds out.
    get('/info', retryMs).catch(() => undefined);
    timer = window.setTimeout(open, retryMs);
  };
  const poll = (): void => {
    const polled = stream;
    timer = window.setTimeout(async () => {
      const isDead = await get('/info', pollMs).then(
        () => false,
        (error) => error instanceof ApiError && error.status === 0,
      );
      if (polled?.readyState !== EventSource.OPEN) return;
      if (isDead) return lose();
      refresh(false);
      poll();
    }, pollMs);
  };
  // A browser has six connections to a server, so a hidden tab gives its own back.
  const open = (): void => {
    close();
    if (document.hidden) return;
    stream = new EventSource(urlOf('/events'));
    stream.onerror = lose;
    stream.addEventListener('ready', () => {
      report('live');
      refresh(false);
      poll();
    });
    for (const type of ['job', 'node', 'reset'])
      stream.addEventListener(type, () => refresh(false));
  };
  open();
  document.addEventListener('visibilitychange', open);
  return () => {
    hasEnded = true;
    document.removeEventListener('visibilitychange', open);
    close();
  };
}

/** `identity` is undefined while nobody is signed in. */
export function useConnection(identity?: string): Connection {
  const [state, setState] = useState<Connection>('connecting');
  useEffect(() => {
    setState('connecting');
    return identity ? follow(setState) : undefined;
  }, [identity]);
  return state;
}

export interface Loading<T> {
  data?: T;
  error?: Fault;
}

interface Pace {
  /** The least time between two requests; Infinity reads only once. */
  restMs?: number;
  /** Reads again also without an event. */
  ticks?: boolean;
}

/** The response to GET `path`, read again after each change. The last one outlives an error. */
export function useApi<T>(path: string | null, { restMs = 1000, ticks }: Pace = {}): Loading<T> {
  const [state, setState] = useState<Loading<T> & { path?: string }>({});
  useEffect(() => {
    if (path === null) return undefined;
    let timer = 0;
    let phase: 'idle' | 'reading' | 'resting' | 'ended' = 'idle';
    let wanted: 'no' | 'soon' | 'now' = 'no';
    const read = async (): Promise<void> => {
      clearTimeout(timer);
      [phase, wanted] = ['reading', 'no'] as [typeof phase, typeof wanted];
      const began = performance.now();
      const next = await get<T>(path).then(
        (data): Loading<T> => ({ data, error: undefined }),
        (error): Loading<T> => ({ error: faultOf(error) }),
      );
      if (phase === 'ended') return;
      setState((last) => ({ data: last.path === path ? last.data : undefined, ...next, path }));
      phase = 'resting';
      if (restMs === Infinity && !next.error) return;
      const wake = (): void => {
        phase = 'idle';
        if (wanted !== 'no' || (ticks && !document.hidden)) void read();
      };
      // A slow request is repeated less often, so that an open page does not keep nexad busy.
      const restFor = next.error
        ? retryMs
        : Math.max(restMs, Math.min(9 * (performance.now() - began), longestRestMs));
      timer = window.setTimeout(wake, wanted === 'now' ? 0 : restFor);
    };
    const onChange = (event: Event): void => {
      const isUrgent = (event as CustomEvent<boolean>).detail && restMs !== Infinity;
      if (phase === 'idle' || (phase === 'resting' && isUrgent)) void read();
      else if (wanted !== 'now') wanted = isUrgent ? 'now' : 'soon';
    };
    changes.addEventListener('change', onChange);
    void read();
    return () => {
      phase = 'ended';
      clearTimeout(timer);
      changes.removeEventListener('change', onChange);
    };
  }, [path, restMs, ticks]);
  return state.path === path ? state : {};
}
