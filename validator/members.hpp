#pragma once

#include "core/storage/members.hpp"
#include "validator/job_book.hpp"

namespace nexa::core {

NEXA_MEMBERS(validator::Redundancy, policy, target_nresults, min_quorum, max_error_results,
             max_total_results, max_success_results, delay_bound, distinct, host_class,
             strict_quorum);
NEXA_MEMBERS(validator::Draw, epoch, job, replica, node, spot_check_below, audit_below,
             cross_class_from, value);
NEXA_MEMBERS(validator::ReplicaRecord, state, purpose, ground, placed, ended, has_result, votes,
             judges, trusted, newcomer, kept_away, checked, struck, vested, looked_at, order,
             min_trust, machines_repeat, weight, checks, against, node, more_nodes, deadline,
             digest, kept_off, symptom, aside, reviews, host_class, class_is_exhausted, confined_to,
             may_repeat, repeats_at, is_recorded);
NEXA_MEMBERS(validator::PairRecord, a, b, equal, distance, is_rounding, is_unjudged, is_far);
NEXA_MEMBERS(validator::JobRecord, id, phase, dirty, reopened, failed, confirmed, rule, canonical,
             replicas, rules, value, comparator, job_class, replicated, drawn, cross_checked,
             cross_counted, cross_mismatch, cross_suspected, open_to_newcomers, may_use_suspects,
             arbiter_drawn, no_arbiter, unplaceable, cancel_wanted, disputed, no_second_arbiter,
             results, arbiter_failures, errors, error_run, error_nodes, host_class, draw, pairs,
             submitter, program, control_of, has_known_answer, audited, may_use_kept_off,
             audit_requested, pairing, mixes_classes, confirmed_within_rounding, wants_tie_break,
             last_start, wants_experiment);

}  // namespace nexa::core
