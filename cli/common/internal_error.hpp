#pragma once

namespace nexa::cli {

/// From now on a broken invariant is reported on standard error and ends the process: with exit
/// code 70, or in debug builds with a core dump.
void install_assert_handler();

/// The same report for an exception that nobody expected. Returns the exit code.
int report_internal_error(const char* what);

}  // namespace nexa::cli
