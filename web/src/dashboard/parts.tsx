// What pages show data with. Preact renders every string as text.

import type { ComponentChildren, VNode } from 'preact';
import { tierMark, tierToken } from '../theme.js';
import type { Fault } from './api.ts';
import { type Loading, refresh } from './live.ts';
import { addressWith, type Route } from './route.ts';
import { sentence, words } from './text.ts';
import type { Info, Paged } from './types.ts';

export interface PageProps {
  info: Info;
  route: Route;
}

export interface Parent {
  children?: ComponentChildren;
}

export function Section({ title, children }: Parent & { title: string }): VNode {
  return (
    <section>
      <h2>{title}</h2>
      {children}
    </section>
  );
}

export function Problem({ fault, children }: Parent & { fault: Fault }): VNode {
  return (
    <p class="notice" role="alert">
      {sentence(fault.detail)}. {fault.hint && `${sentence(fault.hint)}. `}
      {children}
    </p>
  );
}

/** Shows data once it is there, and an error above the last data. */
export function Loaded<T>(props: {
  from: Loading<T>;
  children: (data: T) => ComponentChildren;
}): VNode {
  const { data, error } = props.from;
  return (
    <>
      {error && (
        <Problem fault={error}>
          <button onClick={() => refresh()}>Try again</button>
        </Problem>
      )}
      {data !== undefined && props.children(data)}
      {data === undefined && !error && (
        <p class="empty" aria-busy="true">
          Loading…
        </p>
      )}
    </>
  );
}

/** A title, the content of a row's cell, and its class: `number`, or `wrap` for prose. */
export type Column<T> = [string, (row: T) => ComponentChildren, ('number' | 'wrap')?];

export function Table<T>(props: {
  label: string;
  rows: T[];
  columns: (Column<T> | false)[];
  empty?: ComponentChildren;
}): VNode {
  if (props.rows.length === 0) return <p class="empty">{props.empty}</p>;
  const columns = props.columns.filter((column) => column !== false);
  return (
    <div class="scroll" role="region" aria-label={props.label} tabIndex={0}>
      <table class={columns.length > 4 ? 'stacks' : undefined}>
        <thead>
          <tr>
            {columns.map(([title, , kind]) => (
              <th scope="col" class={kind ?? 'text'}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {props.rows.map((row) => (
            <tr>
              {columns.map(([title, cell, kind]) => (
                <td class={kind ?? 'text'} data-title={title}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function Pager({ page, route }: { page: Paged; route: Route }): VNode {
  return (
    <p class="row">
      {route.query.cursor && <a href={addressWith({})}>First page</a>}
      {page.next_cursor && <a href={addressWith({ cursor: page.next_cursor })}>Next page</a>}
    </p>
  );
}

/** Headline numbers: a title, a value and a note each. */
export function Figures({ of }: { of: [string, string, ComponentChildren?][] }): VNode {
  return (
    <dl class="figures">
      {of.map(([title, value, note]) => (
        <div class="figure">
          <dt>{title}</dt>
          <dd>
            <span class="value">{value}</span>
            <span class="note">{note}</span>
          </dd>
        </div>
      ))}
    </dl>
  );
}

/** Facts without a value are left out. */
export function Facts({ of }: { of: [string, ComponentChildren][] }): VNode {
  return (
    <dl class="facts">
      {of
        .filter(([, value]) => value || value === 0)
        .map(([title, value]) => (
          <div>
            <dt>{title}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

const tones = {
  good: 'up ok accepted valid upheld verified verified_in_part confirmed',
  active: 'running committed revealed open pending',
  warning:
    'waiting held draining suspect kept_off priced_out inconclusive too_late unverified not_compared partly differs varies',
  bad: 'failed invalid error no_reply quarantined expelled faulty penalized down replaced wrong derived',
};

export const toneOf = (state: string): string =>
  Object.entries(tones).find(([, states]) => states.split(' ').includes(state))?.[0] ?? 'neutral';

/** The word carries the meaning; the colour only repeats it. */
export function State({ is }: { is: string }): VNode {
  return <span class={`state ${toneOf(is)}`}>{words(is)}</span>;
}

export function Tier({ name, info }: { name: string; info: Info }): VNode {
  const rank = Math.max(info.tiers.indexOf(name), 0);
  return (
    <>
      <span class="mark" aria-hidden="true" style={{ color: `var(--${tierToken(rank)})` }}>
        {tierMark(rank)}
      </span>
      {name}
    </>
  );
}

export function NodeLink({ name }: { name: string }): VNode {
  return <a href={`#/nodes/${encodeURIComponent(name)}`}>{name}</a>;
}

export function JobLink({ job }: { job: number }): VNode {
  return (
    <a href={`#/jobs/${job}`} aria-label={`Job ${job}`}>
      {job}
    </a>
  );
}

/** Text that keeps its lines, such as a log. */
export function Verbatim({ children }: Parent): VNode {
  return <pre tabIndex={0}>{children}</pre>;
}
