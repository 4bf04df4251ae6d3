// A job as it is being written, and the requests that check and submit it.

import { ApiError, type Fault, faultOf, send } from '../api.ts';
import type { Quote } from '../types.ts';

export interface Input {
  path: string;
  file: File;
}

/** The form's fields, by the JSON pointers of their keys in a job file. */
export const newFields = {
  '/name': 'my-job',
  '/script': 'seq 1000 > result.txt\n',
  '/outputs': 'result.txt',
  '/outputs/comparator': '',
  '/container': '',
  '/resources/cores': '',
  '/resources/memory': '',
  '/resources/disk': '',
  '/resources/gpus': '',
  '/time_limit': '',
  '/tier': '',
  '/provider': '',
  '/redundancy': '',
  '/array': '',
  '/price': '',
};
export type Fields = typeof newFields;

export interface Draft {
  mode: 'form' | 'file';
  fields: Fields;
  offsite: boolean;
  /** The least quorum, if a comparison is demanded. */
  quorum?: number;
  /** A job file in YAML or JSON. */
  text: string;
  inputs: Input[];
  /** Until then, the page shows no faults. */
  isEdited?: boolean;
}

const noDigest = '0'.repeat(64);

/** Empty fields take the defaults. Whatever is no number stays text, for nexad to report. */
function jobOf({ fields, offsite, quorum }: Draft, inputs: object[]): object {
  const text = (name: keyof Fields): string | undefined => fields[name].trim() || undefined;
  const number = (name: keyof Fields): number | string | undefined =>
    /^\d+(\.\d+)?$/.test(text(name) ?? '') ? Number(text(name)) : text(name);
  const paths = fields['/outputs']
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);
  const [image, replicas] = [text('/container'), number('/redundancy')];
  const agreeing = replicas === undefined || replicas === 1 ? (quorum ?? replicas) : replicas;
  return {
    name: fields['/name'].trim(),
    script: fields['/script'].trim() ? fields['/script'] : undefined,
    container: image && { image: image.includes('://') ? image : `docker://${image}` },
    inputs,
    outputs: paths.map((path) => ({ path, comparator: text('/outputs/comparator') })),
    resources: {
      cores: number('/resources/cores'),
      memory: text('/resources/memory'),
      disk: text('/resources/disk'),
      gpus: number('/resources/gpus'),
    },
    time_limit: text('/time_limit'),
    tier: text('/tier'),
    provider: text('/provider'),
    redundancy: { target_nresults: replicas, min_quorum: agreeing },
    array: text('/array'),
    price: { max: number('/price') },
    offsite,
  };
}

function multipartOf({ text, inputs }: Draft, withContent: boolean): FormData {
  const form = new FormData();
  form.append('job', new Blob([text]));
  for (const { path, file } of inputs) form.append(path, withContent ? file : new Blob([]));
  return form;
}

const inputOf = (path: string, sha256: string): object => ({
  from: path,
  name: path,
  sha256,
  executable: true,
});

/** With a digest and a script, nexad does not ask the registry, which limits its requests. */
function withoutLookup(draft: Draft): Draft {
  const image = draft.fields['/container'].trim();
  if (!image) return draft;
  const pinned = image.includes('@')
    ? image
    : `${image.replace(/:[\w.-]+$/, '')}@sha256:${noDigest}`;
  const script = draft.fields['/script'].trim() || 'true';
  return { ...draft, fields: { ...draft.fields, '/container': pinned, '/script': script } };
}

export interface Check {
  faults: Fault[];
  quote?: Quote;
}

/** A dry run. It sends inputs only if the job file may pin their digests. */
export async function check(draft: Draft): Promise<Check> {
  type DryRun = { quote?: Quote; reasons: { text: string; hint: string; pointer: string }[] };
  const body =
    draft.mode === 'file'
      ? multipartOf(draft, draft.text.includes('sha256'))
      : jobOf(
          withoutLookup(draft),
          draft.inputs.map(({ path }) => inputOf(path, noDigest)),
        );
  try {
    const { quote, reasons } = await send<DryRun>('POST', '/jobs?dry_run=true', body);
    return {
      quote,
      faults: reasons.map(({ text, hint, pointer }) => ({ detail: text, hint, pointer })),
    };
  } catch (error) {
    const fault = faultOf(error);
    if (fault.detail.includes('lacks the input'))
      fault.hint = 'add it as an input file with this path';
    return { faults: (error instanceof ApiError && error.problem.errors) || [fault] };
  }
}

/** Returns the IDs of the new jobs. */
export async function submit(draft: Draft): Promise<number[]> {
  const inputs = [];
  for (const { path, file } of draft.mode === 'form' ? draft.inputs : []) {
    inputs.push(inputOf(path, (await send<{ sha256: string }>('POST', '/inputs', file)).sha256));
  }
  const body = draft.mode === 'file' ? multipartOf(draft, true) : jobOf(draft, inputs);
  return (await send<{ jobs: { job: number }[] }>('POST', '/jobs', body)).jobs.map(
    ({ job }) => job,
  );
}

/** The field that a fault is about. */
export function fieldOf({ pointer = '' }: Fault): keyof Fields | undefined {
  const plain = pointer.replace(/\/\d+/g, '');
  const names = Object.keys(newFields) as (keyof Fields)[];
  return names.find((name) => name === plain) ?? names.find((name) => plain.startsWith(`${name}/`));
}
