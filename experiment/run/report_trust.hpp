#pragma once

#include "core/model/workload.hpp"
#include "formats/results/report_trust.hpp"
#include "simulator/results/credit_figures.hpp"
#include "simulator/results/validation_statistics.hpp"

namespace nexa::experiment {

/// What a report shows of the figures of a validated run. The parts of the series begin with the
/// submissions of their first jobs.
formats::ReportTrust report_trust(const simulator::ValidationFigures& figures,
                                  const simulator::TrustSeries& series,
                                  const core::Workload& workload);

/// What a report shows of the books. Flows that brought nothing on balance are left out; those that
/// brought less than came back are turned round.
formats::ReportMoney report_money(const simulator::CreditFigures& figures);

}  // namespace nexa::experiment
