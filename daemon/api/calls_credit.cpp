#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/os/workers.hpp"
#include "base/text/values.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/backend/slurm_submission.hpp"
#include "daemon/store/environment_files.hpp"
#include "daemon/tasks/changed_rules.hpp"
#include "journal/ledger_statement.hpp"
#include "ledger/accounts/statement.hpp"
#include "ledger/contracts/money_id.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;
using ledger::Amount;

/// The account that a call is about: the caller's own where it names none. Nothing after an answer.
std::optional<std::string> account_of(const Call& call) {
  auto name = optional_text_of(call, "account");
  if (!name) return std::nullopt;
  const std::string own = "user:" + call.caller.user;
  if (name->empty()) return own;
  const Cluster& cluster = call.events.cluster();
  if (name->find(':') == std::string::npos) {
    const ledger::AccountNames& known = cluster.ledger().names();
    const bool is_org =
        !known.find("user:" + *name) && known.find("org:" + *name) && *name != call.caller.user;
    name->insert(0, is_org ? "org:" : "user:");
  }
  if (*name == own || call.caller.is_admin) return name;
  const auto billed = cluster.billing().accounts.find(*name);
  if (billed != cluster.billing().accounts.end() && billed->second.users.contains(call.caller.user))
    return name;
  refuse(call, core::ErrorCode::refused, "the account '" + *name + "' is not yours",
         "omit the account to use your own", "/account");
  return std::nullopt;
}

std::string signed_text(Amount amount, bool is_negative) {
  const std::string text = credit_text(amount);
  return is_negative && amount > 0 ? '-' + text : text;
}

std::string balance_text(const ledger::Balance& balance) {
  return signed_text(balance.magnitude, balance.negative);
}

/// What somebody has to whom nobody has paid anything yet.
Json empty_balance(const Call& call, const std::string& account) {
  const Cluster& cluster = call.events.cluster();
  const bool is_user = account.starts_with("user:");
  const bool is_new = is_user && cluster.is_welcome(account.substr(5));
  const std::string nothing = base::to_text(core::Credits{});
  Json json{{"account", account}, {"balance", nothing}, {"held", nothing}, {"available", nothing}};
  if (is_new) json["welcome"] = base::to_text(cluster.setup().welcome);
  return json;
}

Json line_json(const Calendar& calendar, const journal::FileStatement& read,
               const ledger::StatementLine& line) {
  Json json{{"time_us", calendar.date_us(line.time)},
            {"event", ledger::name(line.event)},
            {"what", ledger::name(line.reason)}};
  if (const auto job = ledger::job_of(line.transfer)) json["job"] = job->value;
  if (const auto bill = ledger::bill_of(line.transfer)) {
    if (bill->kind == ledger::BillKind::advance) json["what"] = "advance";
    if (bill->kind == ledger::BillKind::repayment) json["what"] = "repayment";
    if (bill->slurm_job != 0)
      json.update({{"slurm_job", bill->slurm_job}, {"seconds", bill->seconds}});
  }
  json["other"] = read.others[line.other.value];
  json["amount"] = signed_text(line.moved, line.is_debit);
  if (line.reserved > 0) json["reserved"] = credit_text(line.reserved);
  if (line.released > 0) json["released"] = credit_text(line.released);
  json["balance"] = balance_text(line.after.balance());
  json["transfer"] = ledger::to_hex(line.transfer.value);
  return json;
}

/// What a job has cost the account, after refunds.
struct NetCost {
  ledger::Amount paid = 0;
  ledger::Amount received = 0;
  ledger::Amount held = 0;
  std::size_t last_line = 0;
};

std::map<core::JobId, NetCost> net_costs(const ledger::Statement& statement) {
  std::map<core::JobId, NetCost> costs;
  for (std::size_t i = 0; i < statement.lines.size(); ++i) {
    const ledger::StatementLine& line = statement.lines[i];
    const auto job = ledger::job_of(line.transfer);
    if (!job) continue;
    NetCost& cost = costs[*job];
    (line.is_debit ? cost.paid : cost.received) += line.moved;
    if (line.is_debit) cost.held += line.reserved - line.released;
    cost.last_line = i;
  }
  return costs;
}

/// `is_whole`: it starts with the account's first line, so that the cost of each job is known.
Json statement_json(const Calendar& calendar, const std::string& account,
                    const journal::FileStatement& read, const Page& page, bool newest_first,
                    bool is_whole) {
  const ledger::Statement& statement = read.statement;
  Json json{{"account", account}, {"opening", balance_text(statement.opening.balance())}};
  if (read.archived_until) json["archived_until_us"] = calendar.date_us(*read.archived_until);
  // The cost of a job whose first lines are in the archive is unknown.
  std::set<core::JobId> begun;
  for (const ledger::StatementLine& line : statement.lines) {
    const auto job = ledger::job_of(line.transfer);
    if (job && line.event == ledger::StatementEvent::reserved) begun.insert(*job);
  }
  const std::size_t count = statement.lines.size();
  // Backwards, a cursor also counts from the oldest line, so that new lines do not shift it.
  Page from = page;
  if (newest_first && page.cursor)
    from.cursor = static_cast<std::uint32_t>(count - std::min<std::size_t>(count, *page.cursor));
  const std::map<core::JobId, NetCost> costs = net_costs(statement);
  add_page(json, "lines", from, count, [&](std::size_t index) {
    if (newest_first) index = count - 1 - index;
    Json line = line_json(calendar, read, statement.lines[index]);
    const auto job = ledger::job_of(statement.lines[index].transfer);
    if (!job || !is_whole || (read.archived_until && !begun.contains(*job))) return line;
    const NetCost& cost = costs.at(*job);
    if (cost.last_line == index && cost.held == 0 && cost.paid >= cost.received) {
      line["net_cost"] = credit_text(cost.paid - cost.received);
    }
    return line;
  });
  if (newest_first && json.contains("next_cursor"))
    json["next_cursor"] = std::to_string(count - from.cursor.value_or(0) - json["lines"].size());
  json["closing"] = balance_text(statement.closing.balance());
  json["held"] = credit_text(statement.closing.debits_pending);
  return json;
}

/// An amount above zero. Nothing after an answer.
std::optional<core::Credits> amount_of(const Call& call) {
  const auto text = text_of(call, "amount");
  if (!text) return std::nullopt;
  const auto amount = base::parse_credits(*text);
  if (!amount) {
    refuse(call, amount.error(), "/amount");
    return std::nullopt;
  }
  if (amount->micro() > 0) return *amount;
  refuse(call, core::ErrorCode::invalid_argument, "the amount must be greater than zero", {},
         "/amount");
  return std::nullopt;
}

/// A user's name that can be part of an account's. Nothing after an answer.
std::optional<std::string> user_in(const Call& call, const char* name) {
  auto user = text_of(call, name);
  if (!user) return std::nullopt;
  if (user->starts_with("user:")) user->erase(0, 5);
  const auto account = ledger::parse_account_name(account_of_holder(*user));
  if (account) return user;
  refuse(call, account.error(), std::string("/") + name);
  return std::nullopt;
}

/// Whether anybody can spend the credits of this user or `org:NAME`.
bool is_known_holder(const Cluster& cluster, const std::string& holder) {
  const std::string account = account_of_holder(holder);
  if (cluster.ledger().names().find(account) || cluster.billing().accounts.contains(account))
    return true;
  const auto is_theirs = [&](const auto& token) { return token.second.user == holder; };
  return std::ranges::any_of(cluster.tokens(), is_theirs) || has_account(holder);
}

void answer_balance(const Call& call, const std::string& name, bool is_unknown = false) {
  CallAnswer answer;
  const ledger::Ledger& ledger = call.events.cluster().ledger();
  // A look at a job's credits pages its escrow account in.
  if (constexpr std::string_view escrow = "escrow:"; name.starts_with(escrow)) {
    const auto job = base::parse_integer(name.substr(escrow.size())).value_or(0);
    static_cast<void>(call.events.cluster().paymaster().money().totals(
        core::JobId{static_cast<std::uint32_t>(job)}));
  }
  const auto id = ledger.names().find(name);
  if (!id) {
    answer.result = empty_balance(call, name);
  } else {
    const ledger::Account& account = ledger.account(*id);
    answer.result = {{"account", name},
                     {"balance", balance_text(account.balance())},
                     {"held", credit_text(account.debits_pending)},
                     {"available", balance_text(account.available())}};
  }
  const auto& billed = call.events.cluster().billing().accounts;
  if (const auto found = billed.find(name); found != billed.end()) {
    answer.result["debt"] = base::to_text(found->second.debt);
    if (!found->second.restriction.empty())
      answer.result["restriction"] = found->second.restriction;
  }
  if (is_unknown) answer.result["unknown_holder"] = true;
  call.answer(std::move(answer));
}

}  // namespace

void call_credit_balance(Call&& call) {
  if (const auto name = account_of(call)) answer_balance(call, *name);
}

void call_credit_statement(Call&& call) {
  const auto name = account_of(call);
  if (!name) return;
  core::Time since{};
  if (call.params.contains("since_us")) {
    const auto given = number_of(call, "since_us");
    if (!given) return;
    const auto date = static_cast<std::int64_t>(std::min<std::uint64_t>(*given, INT64_MAX / 2));
    since = call.events.cluster().calendar().time_of(core::Time{core::Duration{date}});
  }
  // Only the ledger's file has all of its history.
  if (const auto done = call.events.commit_ledger(); !done) return refuse(call, done.error());
  const auto page = page_of(call);
  const auto newest_first = page ? flag_of(call, "newest_first") : std::nullopt;
  if (!newest_first) return;
  const auto asked = std::make_shared<Call>(std::move(call));
  asked->api.lists().read_statement(
      *name, since, [=](const core::Result<journal::FileStatement>& read) {
        if (!read && read.error().code == core::ErrorCode::not_found) {
          return refuse(*asked, core::ErrorCode::corrupt,
                        "nexad's ledger is damaged or missing: " + read.error().message);
        }
        if (!read) return refuse(*asked, read.error());
        answer_with(*asked, statement_json(asked->events.cluster().calendar(), *name, *read, *page,
                                           *newest_first, since == core::Time{}));
      });
}

void call_credit_grant(Call&& call) {
  if (!demand_admin(call)) return;
  const auto user = user_in(call, "user");
  if (!user) return;
  const auto amount = amount_of(call);
  if (!amount) return;
  const bool is_unknown = !is_known_holder(call.events.cluster(), *user);
  if (!tell(call, CreditGranted{.user = *user, .amount = *amount, .by = call.caller.user})) return;
  answer_balance(call, account_of_holder(*user), is_unknown);
}

void call_credit_transfer(Call&& call) {
  const auto to = user_in(call, "to");
  if (!to) return;
  const auto amount = amount_of(call);
  if (!amount) return;
  if (*to == call.caller.user) {
    refuse(call, core::ErrorCode::invalid_argument, "cannot transfer credits to your own account",
           {}, "/to");
    return;
  }
  if (!is_known_holder(call.events.cluster(), *to)) {
    refuse(call, core::ErrorCode::not_found, "no user or account is named '" + *to + '\'',
           "check the spelling; the recipient needs a Unix account, a token or a grant", "/to");
    return;
  }
  if (!tell(call, CreditTransferred{.from = call.caller.user, .to = *to, .amount = *amount})) {
    return;
  }
  answer_balance(call, "user:" + call.caller.user);
}

void call_dispute_open(Call&& call) {
  const JobRecord* job = decided_job_of(call);
  if (job == nullptr) return;
  const core::JobId id = job->id;
  const auto values = read_environment(call.events.state(), *job);
  if (const auto can_run =
          values ? check_rules_unchanged(call.events.cluster(), *job) : values.error();
      !can_run) {
    return refuse(call, core::ErrorCode::conflict,
                  "the job cannot run again, because " + can_run.error().message,
                  can_run.error().hint);
  }
  if (!tell(call, DisputeOpened{.job = id, .by = call.caller.user})) return;
  const formats::CreditSource& credits = call.events.cluster().setup().credits;
  CallAnswer answer;
  answer.result = {{"job", id.value},
                   {"bond", base::to_text(credits.bond)},
                   {"deadline_us", call.events.cluster().calendar().date_us(
                                       call.events.cluster().time() + credits.dispute_timeout)}};
  call.answer(std::move(answer));
}

void call_dispute_list(Call&& call) {
  CallAnswer answer;
  answer.result["disputes"] = Json::array();
  for (const auto& [id, dispute] : call.events.cluster().disputes()) {
    const JobRecord* job = call.events.cluster().find(id);
    if (job == nullptr || !may_see(call.caller, *job)) continue;
    Json json{{"job", id.value},
              {"by", dispute.by},
              {"opened_us", call.events.cluster().calendar().date_us(dispute.opened)},
              {"state", !dispute.decided ? "open"
                        : dispute.upheld ? "upheld"
                                         : "rejected"}};
    answer.result["disputes"].push_back(std::move(json));
  }
  call.answer(std::move(answer));
}

}  // namespace nexa::daemon
