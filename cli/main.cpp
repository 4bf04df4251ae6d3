#include <cstdio>
#include <exception>
#include <new>

#include "cli/app.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/internal_error.hpp"

int main(int argc, char** argv) {
  nexa::cli::install_assert_handler();
  try {
    return nexa::cli::run_app(argc, argv);
  } catch (const std::bad_alloc&) {
    std::fputs(
        "nexa: error: the input does not fit in memory\n"
        "     = help: use a part of it, as with --first N, or a machine with more memory\n",
        stderr);
    return nexa::cli::exit_code_of(nexa::core::ErrorCode::limit_exceeded);
  } catch (const std::exception& error) {
    return nexa::cli::report_internal_error(error.what());
  } catch (...) {
    return nexa::cli::report_internal_error("unknown exception");
  }
}
