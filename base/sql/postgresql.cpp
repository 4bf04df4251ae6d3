#include <libpq-fe.h>
#include <poll.h>

#include <array>
#include <utility>

#include "base/os/shared_library.hpp"
#include "base/sql/database.hpp"

namespace nexa::base {
namespace {

using core::Result;

/// Loaded and not linked, since it brings Kerberos and LDAP with it.
struct Libpq {
  decltype(&::PQconnectdbParams) connect = nullptr;
  decltype(&::PQstatus) status = nullptr;
  decltype(&::PQerrorMessage) message = nullptr;
  decltype(&::PQfinish) finish = nullptr;
  decltype(&::PQsetnonblocking) set_nonblocking = nullptr;
  decltype(&::PQsendQueryParams) send = nullptr;
  decltype(&::PQflush) flush = nullptr;
  decltype(&::PQsocket) socket = nullptr;
  decltype(&::PQconsumeInput) consume = nullptr;
  decltype(&::PQisBusy) is_busy = nullptr;
  decltype(&::PQgetResult) result = nullptr;
  decltype(&::PQresultStatus) result_status = nullptr;
  decltype(&::PQntuples) rows = nullptr;
  decltype(&::PQnfields) columns = nullptr;
  decltype(&::PQgetvalue) value = nullptr;
  decltype(&::PQclear) clear = nullptr;
};

Result<Libpq> load_libpq() {
  const std::string hint = "install the Debian package 'libpq5'";
  const auto library = SharedLibrary::load("libpq.so.5", hint);
  if (!library) return library.error();
  Libpq pq;
  const bool is_complete =
      library->find("PQconnectdbParams", pq.connect) && library->find("PQstatus", pq.status) &&
      library->find("PQerrorMessage", pq.message) && library->find("PQfinish", pq.finish) &&
      library->find("PQsetnonblocking", pq.set_nonblocking) &&
      library->find("PQsendQueryParams", pq.send) && library->find("PQflush", pq.flush) &&
      library->find("PQsocket", pq.socket) && library->find("PQconsumeInput", pq.consume) &&
      library->find("PQisBusy", pq.is_busy) && library->find("PQgetResult", pq.result) &&
      library->find("PQresultStatus", pq.result_status) && library->find("PQntuples", pq.rows) &&
      library->find("PQnfields", pq.columns) && library->find("PQgetvalue", pq.value) &&
      library->find("PQclear", pq.clear);
  if (is_complete) return pq;
  return core::make_error(core::ErrorCode::unsupported, "cannot use libpq.so.5", hint);
}

class Postgresql final : public Database {
 public:
  Postgresql(const Libpq& pq, PGconn* connection) : pq_(pq), connection_(connection) {}
  Postgresql(const Postgresql&) = delete;
  Postgresql& operator=(const Postgresql&) = delete;
  ~Postgresql() override { pq_.finish(connection_); }

  Result<std::vector<Row>> run(const std::string& sql, const Row& parameters) override {
    std::vector<const char*> values;
    for (const std::string& parameter : parameters) values.push_back(parameter.c_str());
    if (pq_.send(connection_, sql.c_str(), static_cast<int>(values.size()), nullptr, values.data(),
                 nullptr, nullptr, 0) != 1) {
      return last_error();
    }
    std::vector<Row> rows;
    while (true) {
      if (auto ready = wait_for_result(); !ready) return ready.error();
      const std::unique_ptr<PGresult, decltype(pq_.clear)> result(pq_.result(connection_),
                                                                  pq_.clear);
      if (!result) return rows;
      const ExecStatusType status = pq_.result_status(result.get());
      if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK) return last_error();
      for (int row = 0; row < pq_.rows(result.get()); ++row) {
        rows.emplace_back();
        for (int column = 0; column < pq_.columns(result.get()); ++column) {
          rows.back().emplace_back(pq_.value(result.get(), row, column));
        }
      }
    }
  }

  [[nodiscard]] core::Error last_error() const {
    const std::string message = pq_.message(connection_);
    return core::make_error(core::ErrorCode::io, message.substr(0, message.find('\n')));
  }

 private:
  Result<void> wait_for_result() {
    constexpr int timeout_ms = 10'000;
    while (true) {
      const int unsent = pq_.flush(connection_);
      if (unsent < 0) return last_error();
      if (unsent == 0 && pq_.is_busy(connection_) == 0) return {};
      pollfd polled{pq_.socket(connection_), unsent == 0 ? short{POLLIN} : short{POLLIN | POLLOUT},
                    0};
      if (::poll(&polled, 1, timeout_ms) == 0) {
        return core::make_error(core::ErrorCode::io, "the server did not respond for 10 s");
      }
      if (pq_.consume(connection_) != 1) return last_error();
    }
  }

  const Libpq& pq_;
  PGconn* connection_;
};

}  // namespace

bool is_postgresql_uri(const std::string& text) {
  return text.starts_with("postgresql://") || text.starts_with("postgres://");
}

Result<std::unique_ptr<Database>> open_postgresql(const std::string& uri) {
  static const Result<Libpq> pq = load_libpq();
  if (!pq) return pq.error();
  // What the URI says overrides the keys before it.
  const std::array<const char*, 5> keys{"connect_timeout", "application_name", "client_encoding",
                                        "dbname", nullptr};
  const std::array<const char*, 5> values{"5", "nexad", "UTF8", uri.c_str(), nullptr};
  PGconn* const connection = pq->connect(keys.data(), values.data(), 1);
  auto database = std::make_unique<Postgresql>(*pq, connection);
  if (pq->status(connection) != CONNECTION_OK || pq->set_nonblocking(connection, 1) != 0) {
    core::Error error = database->last_error();
    // libpq quotes a URI that it cannot parse, with its password.
    if (error.message.find("://") != std::string::npos) error.message = "invalid connection URI";
    return error;
  }
  if (auto done = database->run("SET client_min_messages = warning", {}); !done)
    return done.error();
  return std::unique_ptr<Database>(std::move(database));
}

}  // namespace nexa::base
