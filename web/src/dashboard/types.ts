// The members of the API's responses that the dashboard reads; see protocol/openapi.yaml.

/** A decimal number with six places. */
export type Credits = string;

export interface Info {
  cluster: string;
  version: string;
  user: string;
  admin: boolean;
  scope: 'read' | 'submit' | 'node' | 'admin';
  manages_agents: boolean;
  tiers: string[];
  dispute_bond: Credits;
  dispute_window_s: number;
  now_us: number;
  min_quorum: number;
}

export interface Paged {
  next_cursor?: string;
}

export interface Quote {
  worst_case: Credits;
  per_replica: Credits;
}

export interface Balance {
  balance: Credits;
  held: Credits;
  available: Credits;
  welcome?: Credits;
  debt?: Credits;
  restriction?: string;
}

export interface Assurance {
  level: 'compared' | 'partly' | 'node_record' | 'unverified';
  compared_with: number;
  partial: boolean;
  reason?: string;
}

export interface JobRow {
  job: number;
  name: string;
  user: string;
  state: 'held' | 'waiting' | 'running' | 'accepted' | 'failed' | 'cancelled';
  reason?: string;
  cores: number;
  submitted_us: number;
  started_us?: number;
  ended_us?: number;
  assurance?: Assurance;
  replaced_us?: number;
  array?: { first: number; index: number };
  values?: string;
}

export interface Replica {
  replica: number;
  node: string;
  owner: string;
  tier: string;
  state: string;
  purpose: string;
  ground?: string;
  host_class?: string;
  started_us: number;
  ended_us?: number;
  digest?: string;
  failure?: { message: string };
}

export interface Job extends JobRow {
  description: { isolation?: string; native?: { snapshot?: string } };
  quote: Quote;
  replicas: Replica[];
  money?: Record<'held' | 'reward' | 'pending' | 'fee' | 'arbitration' | 'refund', Credits>;
  rating?: { stars: number; comment: string };
  purged?: { outputs: boolean; logs: boolean };
}

export interface Difference {
  explanation: string;
  remedy: string;
  count: number;
  member?: string;
  line?: number;
  offset?: number;
  detail?: string;
  values?: { replica: number; text: string }[];
}

export interface JudgedLines {
  name: string;
  explanation: string;
  text?: string;
}

export interface Verdict {
  outcome: string;
  rule: string;
  why?: string;
  canonical?: number;
  digest?: string;
  quorum: { agreeing: number; of: number };
  replicas: Replica[];
  comparisons: { a: number; b: number; equal: boolean; reason?: string; unjudged?: boolean }[];
  revised: { time_us: number; canonical_changed: boolean }[];
  assurance: Assurance;
  replaced_us?: number;
  used_by?: { job: number; name: string; use: string }[];
  used_by_complete?: boolean;
  warnings?: { message: string; hint: string }[];
  unverified?: { path: string; part: string }[];
  host_classes?: {
    paired_by?: string;
    learned_from?: number;
    diverges?: boolean;
    contradicted?: boolean;
    suggestion?: { yaml: string };
  };
  skipped_check?: 'spot_check' | 'cross_class';
  /** Of a script from sbatch. */
  native?: {
    files: string[];
    file_count: number;
    excused?: JudgedLines[];
    unverified?: JudgedLines[];
    unverified_count?: number;
    stdout?: {
      differing_lines: number;
      replicas: number[];
      lines: { line: number; texts: string[] }[];
    };
  };
  diagnosis?: {
    differing: { name: string; differences: Difference[] }[];
    differing_count: number;
    suggestion?: { yaml: string };
  };
}

export interface Dispute {
  job: number;
  by: string;
  opened_us: number;
  state: 'open' | 'upheld' | 'rejected';
}

export interface Check {
  job: string;
  name: string;
  user: string;
  ended_us: number;
  outcome: 'pending' | 'confirmed' | 'partly' | 'wrong' | 'differs' | 'derived' | 'varies' | 'unchecked';
  reason: string;
}

export interface CheckTally extends Record<Exclude<Check['outcome'], 'pending'>, number> {
  obstacles: { obstacle: string; count: number }[];
}

export interface CheckReport {
  nodes: (CheckTally & { node: string; suspect: boolean })[];
  programs: (CheckTally & { program: string; user: string })[];
}

export interface ClusterNode {
  name: string;
  tier: string;
  owner: string;
  site: string;
  cores: number;
  gpus: number;
  memory_kib: number;
  state: string;
  running: number;
  drained: boolean;
  price: Credits;
  listed_price: Credits;
  rate: Credits;
  stake: Credits;
  trust?: string;
  reputation_ppm?: number;
  idle?: string;
  measured_speed?: string;
  declared_tier: string;
  degraded?: string;
  slurm_reason?: string;
  rating?: { stars: number; count: number };
  assessment: { status: string; evidence: string };
  controls: { passed: number; failed: number; problem?: string; last_clean_us?: number };
  pardon?: { time_us: number; by: string; reason: string; refund: Credits };
  agent?: {
    paused: boolean;
    resting: boolean;
    listed: boolean;
    price: Credits;
    seen_us?: number;
    left?: true;
  };
  earnings?: Record<'earned' | 'unvested' | 'withdrawable' | 'stake', Credits> & {
    vested_by_us?: number;
  };
  wrong_results?: { job: number; visible: boolean }[];
  results?: Record<'valid' | 'invalid' | 'errors' | 'late', number>;
  strikes?: { kind: string; job: number; time_us: number }[];
}

export interface NodeList extends Paged {
  nodes: ClusterNode[];
}
