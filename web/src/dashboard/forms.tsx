// What pages take input with.

import type { ComponentChildren, VNode } from 'preact';
import { useId, useState } from 'preact/hooks';
import { type Fault, faultOf } from './api.ts';
import { refresh } from './live.ts';
import { type Parent, Problem } from './parts.tsx';
import { addressWith, replaceAddress, type Route } from './route.ts';

export interface FieldProps {
  label: string;
  value: string;
  onChange: (value: string) => void;
  help?: string;
  error?: string;
  placeholder?: string;
  required?: boolean;
  secret?: boolean;
  /** Makes it a text area. */
  rows?: number;
  /** Makes it a choice of these values, each with its title. */
  options?: [string, string][];
}

export function Field(props: FieldProps): VNode {
  const id = useId();
  const note = props.error ?? props.help;
  const common = {
    id,
    value: props.value,
    required: props.required,
    'aria-invalid': props.error !== undefined,
    'aria-describedby': note ? `${id}-note` : undefined,
    onInput: (event: Event) => props.onChange((event.target as HTMLInputElement).value),
  };
  const typed = { ...common, placeholder: props.placeholder, spellcheck: false };
  return (
    <div class={props.rows ? 'field wide' : 'field'}>
      <label for={id}>{props.label}</label>
      {props.options ? (
        <select {...common}>
          {props.options.map(([value, title]) => (
            <option value={value}>{title}</option>
          ))}
        </select>
      ) : props.rows ? (
        <textarea {...typed} rows={props.rows} wrap="off" />
      ) : props.secret ? (
        <input {...typed} type="password" autocomplete="off" />
      ) : (
        <input {...typed} type="text" autocomplete="off" autocapitalize="off" />
      )}
      {note && (
        <small id={`${id}-note`} class={props.error && 'fault'}>
          {note}
        </small>
      )}
    </div>
  );
}

export function Check(props: Parent & { on: boolean; onChange: (on: boolean) => void }): VNode {
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={props.on}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
      {props.children}
    </label>
  );
}

/** A field whose value is a parameter of the address. */
export function Filter(props: {
  route: Route;
  name: string;
  label: string;
  options?: FieldProps['options'];
}): VNode {
  const onChange = (value: string): void => replaceAddress(addressWith({ [props.name]: value }));
  const value = props.route.query[props.name] ?? '';
  return <Field label={props.label} options={props.options} value={value} onChange={onChange} />;
}

export const anyOf = (values: string[]): [string, string][] => [
  ['', 'any'],
  ...values.map((value): [string, string] => [value, value]),
];

/** A form with one button. `run` makes the request, and may return what to report. */
export function Action(
  props: Parent & {
    label: string;
    primary?: boolean;
    /** Shown after the first press; only a second one runs it. */
    warning?: string;
    run: () => Promise<ComponentChildren | void>;
  },
): VNode {
  const [state, setState] = useState<{
    busy?: true;
    warned?: true;
    done?: ComponentChildren;
    fault?: Fault;
  }>({});
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (state.busy) return;
    if (props.warning && !state.warned)
      return setState({ warned: true, done: `${props.warning} Press again to confirm.` });
    setState({ busy: true });
    try {
      setState({ done: (await props.run()) ?? undefined });
    } catch (error) {
      setState({ fault: faultOf(error) });
    }
    refresh();
  };
  return (
    <form class="action" onSubmit={submit}>
      {props.children}
      {/* Not `disabled`, which would take the keyboard's focus away. */}
      <button class={props.primary ? 'primary' : undefined} aria-disabled={state.busy}>
        {props.label}
      </button>
      <span role="status">{state.busy ? 'Working…' : state.done}</span>
      {state.fault && <Problem fault={state.fault} />}
    </form>
  );
}
