import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Fault } from '../api.ts';
import { Action, anyOf, Check as Checkbox, Field, type FieldProps } from '../forms.tsx';
import { useApi } from '../live.ts';
import { Facts, type PageProps } from '../parts.tsx';
import { bytes, credits, sentence } from '../text.ts';
import type { Balance, Info } from '../types.ts';
import { compareLabel } from './assurance.tsx';
import {
  type Check,
  check,
  type Draft,
  fieldOf,
  type Fields,
  newFields,
  submit,
} from './job_draft.ts';

interface Editor {
  draft: Draft;
  change: (changed: Partial<Draft>) => void;
}

/** Longer for a job file with an image, because checking it asks the image's registry. */
const typingMs = ({ mode, text }: Draft): number =>
  mode === 'file' && text.includes('image') ? 3000 : 350;
/** By user. A draft outlives a look at another page, and the end of a session. */
const drafts = new Map<string, Draft>();

const faultText = ({ detail, hint }: Fault): string =>
  `${sentence(detail)}${hint ? ` (${hint})` : ''}`;

function FilePicker(props: {
  label: string;
  multiple?: boolean;
  onPick: (files: File[]) => void;
}): VNode {
  const pick = ({ currentTarget: input }: { currentTarget: HTMLInputElement }): void => {
    props.onPick([...(input.files ?? [])]);
    input.value = '';
  };
  return (
    <label class="field wide">
      {props.label}
      <input type="file" multiple={props.multiple} onChange={pick} />
    </label>
  );
}

function Inputs({ draft: { inputs, mode }, change }: Editor): VNode {
  const add = (files: File[]): void => {
    const others = inputs.filter(({ path }) => !files.some((file) => file.name === path));
    change({ inputs: [...others, ...files.map((file) => ({ path: file.name, file }))] });
  };
  return (
    <>
      <FilePicker
        label={
          mode === 'form'
            ? 'Input files, which the script reads in /input'
            : 'The input files that it names, up to 64 MiB in all'
        }
        multiple
        onPick={add}
      />
      {inputs.map((input) => (
        <div class="row wide">
          <Field
            label={`Path of ${input.file.name} (${bytes(input.file.size)})`}
            value={input.path}
            onChange={(path) =>
              change({ inputs: inputs.map((one) => (one === input ? { ...one, path } : one)) })
            }
          />
          <button
            type="button"
            aria-label={`Remove ${input.file.name}`}
            onClick={() => change({ inputs: inputs.filter((one) => one !== input) })}
          >
            Remove
          </button>
        </div>
      ))}
    </>
  );
}

function Form({ draft, change, faults, info }: Editor & { faults: Fault[]; info: Info }): VNode {
  const set = (name: keyof Fields, value: string): void =>
    change({ fields: { ...draft.fields, [name]: value } });
  const field = (name: keyof Fields, label: string, more: Partial<FieldProps> = {}): VNode => {
    const fault = faults.find((one) => fieldOf(one) === name);
    return (
      <Field
        label={label}
        value={draft.fields[name]}
        onChange={(value) => set(name, value)}
        error={fault && faultText({ ...fault, detail: fault.detail.replace(/^'[^']*': /, '') })}
        {...more}
      />
    );
  };
  return (
    <div class="fields">
      {field('/name', 'Name')}
      {field('/container', 'Container image', { placeholder: 'none', help: 'Such as python:3.12' })}
      {field('/script', 'Script', {
        rows: 7,
        help: /^#SBATCH/m.test(draft.fields['/script'])
          ? '#SBATCH lines have no effect here. Set the resources below, or use sbatch --nexa-redundancy=2 on the cluster.'
          : 'It runs in bash, unless its first line names another interpreter.',
      })}
      <FilePicker
        label="Or load a script"
        onPick={async ([file]) => set('/script', (await file.text()).replaceAll('\r\n', '\n'))}
      />
      <Inputs draft={draft} change={change} />
      {field('/outputs', 'Outputs', {
        rows: 2,
        help: 'One file, directory or pattern on each line. Replicas must agree on them.',
      })}
      {field('/outputs/comparator', 'Comparator', {
        placeholder: 'exact',
        help: 'Such as absrel:rtol=1e-6',
      })}
      {field('/resources/cores', 'Cores', { placeholder: '1' })}
      {field('/resources/memory', 'Memory', { placeholder: '512 MiB' })}
      {field('/resources/disk', 'Disk', { placeholder: '256 MiB' })}
      {field('/resources/gpus', 'GPUs', { placeholder: '0' })}
      {field('/time_limit', 'Time limit', { placeholder: '1h' })}
      {field('/tier', 'Lowest tier', { options: anyOf(info.tiers) })}
      {field('/provider', 'Provider', { placeholder: 'any', help: 'Node of the first replica' })}
      {field('/redundancy', 'Quorum', {
        placeholder: "the cluster's rule",
        help: 'Replicas that must agree',
      })}
      {field('/array', 'Array', { placeholder: 'none', help: 'Such as 0-9' })}
      {field('/price', 'Cost limit in credits', { placeholder: 'none' })}
      <Checkbox
        on={draft.quorum !== undefined}
        onChange={(on) => change({ quorum: on ? Math.max(2, info.min_quorum) : undefined })}
      >
        {compareLabel}
      </Checkbox>
      <Checkbox on={draft.offsite} onChange={(offsite) => change({ offsite })}>
        The job may run on contributors' machines, whose owners can read its data
      </Checkbox>
    </div>
  );
}

function JobFile({ draft, change }: Editor): VNode {
  return (
    <div class="fields">
      <FilePicker
        label="Load a job file"
        onPick={async ([file]) => change({ text: await file.text() })}
      />
      <Field
        label="Job file in YAML or JSON"
        rows={16}
        value={draft.text}
        onChange={(text) => change({ text })}
      />
      <Inputs draft={draft} change={change} />
    </div>
  );
}

function Estimate({ checked, draft }: { checked?: Check; draft: Draft }): VNode {
  const balance = useApi<Balance>('/credits/balance').data;
  const place = (fault: Fault): string =>
    draft.mode === 'file' && fault.line ? `Line ${fault.line}: ` : '';
  return (
    <div role="status">
      {!checked && (
        <p class="empty" aria-busy="true">
          Validating…
        </p>
      )}
      {checked?.faults.map((fault) => (
        <p class="notice">
          {place(fault)}
          {faultText(fault)}
        </p>
      ))}
      {checked?.faults.length === 0 && !checked.quote && (
        <p class="empty">Describe the job to see its cost.</p>
      )}
      {checked?.quote && (
        <>
          <Facts
            of={[
              ['One replica', `at most ${credits(checked.quote.per_replica)}`],
              ['Held', credits(checked.quote.worst_case)],
              [
                'You have',
                balance && credits(Number(balance.available) + Number(balance.welcome ?? 0)),
              ],
            ]}
          />
          <p class="empty">
            The job is valid. The credits that are held cover the most replicas, each up to the time
            limit. What the job does not use is refunded.
          </p>
        </>
      )}
    </div>
  );
}

function firstDraft(user: string, { provider }: PageProps['route']['query']): Draft {
  const text = 'name: my-job\nscript: seq 1000 > result.txt\noutputs: [result.txt]\n';
  const draft = drafts.get(user) ?? {
    mode: 'form',
    fields: newFields,
    offsite: false,
    text,
    inputs: [],
  };
  return provider
    ? { ...draft, mode: 'form', isEdited: true, fields: { ...draft.fields, '/provider': provider } }
    : draft;
}

export function Submit({ info, route }: PageProps): VNode {
  const [draft, setDraft] = useState(() => firstDraft(info.user, route.query));
  const [checked, setChecked] = useState<Check>();
  const change = (changed: Partial<Draft>): void =>
    setDraft((last) => ({ ...last, isEdited: last.isEdited || !changed.mode, ...changed }));
  useEffect(() => {
    drafts.set(info.user, draft);
    let isCurrent = true;
    const timer = setTimeout(
      () => check(draft).then((found) => isCurrent && setChecked(found)),
      checked ? typingMs(draft) : 0,
    );
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [draft]);
  const run = async (): Promise<void> => {
    const jobs = await submit(draft);
    location.hash = jobs.length === 1 ? `#/jobs/${jobs[0]}` : '#/jobs';
  };
  const shown = checked && !draft.isEdited ? { ...checked, faults: [] } : checked;
  const modes = { form: 'Form', file: 'Job file' } as const;
  return (
    <div class="submit">
      <div>
        <div class="themes" role="group" aria-label="How to describe the job">
          {(['form', 'file'] as const).map((mode) => (
            <button aria-pressed={draft.mode === mode} onClick={() => change({ mode })}>
              {modes[mode]}
            </button>
          ))}
        </div>
        {draft.mode === 'form' ? (
          <Form draft={draft} change={change} faults={shown?.faults ?? []} info={info} />
        ) : (
          <JobFile draft={draft} change={change} />
        )}
      </div>
      <section class="estimate">
        <h2>Cost in credits</h2>
        <Estimate checked={shown} draft={draft} />
        <Action label="Submit job" primary run={run} />
      </section>
    </div>
  );
}
