#include "daemon/api/repeated_calls.hpp"

#include <string>
#include <utility>

#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "daemon/events/event_sink.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t longest_key = 255;

std::string text_of_json(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace

class RepeatedCalls::RecordingResponder final : public Responder {
 public:
  RecordingResponder(std::shared_ptr<Responder> client, EventSink& events, CallBegun begun,
                     core::Digest secret, std::shared_ptr<std::set<core::Digest>> in_progress)
      : client_(std::move(client)),
        events_(events),
        begun_(std::move(begun)),
        secret_(secret),
        in_progress_(std::move(in_progress)) {
    in_progress_->insert(begun_.key);
  }
  ~RecordingResponder() override { finish(); }

  void send_event(const Json& event) override { client_->send_event(event); }
  [[nodiscard]] bool is_connected() const override { return client_->is_connected(); }
  void before_change() override {
    if (!std::exchange(has_changed_, true)) static_cast<void>(events_.tell(begun_).has_value());
  }
  void answer(CallOutcome outcome) override {
    const auto* const done = std::get_if<CallAnswer>(&outcome);
    if (has_changed_) {
      // Encrypted, since an answer may hold a token.
      const std::string sealed =
          done == nullptr ? "" : base::seal(secret_, text_of_json(done->result));
      static_cast<void>(events_.tell(CallAnswered{begun_.user, begun_.key, sealed}).has_value());
    }
    finish();
    client_->answer(std::move(outcome));
  }

 private:
  void finish() {
    if (in_progress_) std::exchange(in_progress_, nullptr)->erase(begun_.key);
  }

  std::shared_ptr<Responder> client_;
  EventSink& events_;
  CallBegun begun_;
  core::Digest secret_;
  std::shared_ptr<std::set<core::Digest>> in_progress_;
  bool has_changed_ = false;
};

bool RepeatedCalls::admit(EventSink& events, const std::string& user, std::string_view name,
                          Json& params, std::shared_ptr<Responder>& responder) {
  const auto reject = [&](core::ErrorCode code, std::string message, std::string hint) {
    responder->answer(
        protocol::CallError{core::make_error(code, std::move(message), std::move(hint)),
                            std::string("/") + protocol::idempotency_key});
    return false;
  };
  if (!params.contains(protocol::idempotency_key)) return true;
  const Json key = std::move(params[protocol::idempotency_key]);
  params.erase(protocol::idempotency_key);
  if (user.empty()) return true;
  if (!key.is_string() || key.get_ref<const std::string&>().size() > longest_key) {
    return reject(core::ErrorCode::invalid_argument,
                  "the idempotency key is not a text of up to 255 bytes", {});
  }
  const std::string own_key = user + '\n' + key.get<std::string>();
  const core::Digest secret = base::sha256("nexapod/call-answer/v1\n" + own_key);
  // The key salts the digest of the request, which may hold the values of variables.
  CallBegun begun{user, base::sha256("nexapod/call-key/v1\n" + own_key),
                  base::sha256(own_key + '\n' + std::string(name) + '\n' + text_of_json(params))};
  const auto* const known = events.cluster().answered_calls().find(user, begun.key);
  if (known != nullptr && known->request != begun.request) {
    return reject(core::ErrorCode::conflict, "the idempotency key was used for another request",
                  "use a new key for each request");
  }
  if (in_progress_->contains(begun.key)) {
    return reject(core::ErrorCode::unreachable, "the request with this key is still in progress",
                  "repeat it in a moment");
  }
  if (known == nullptr) {
    responder = std::make_shared<RecordingResponder>(responder, events, std::move(begun), secret,
                                                     in_progress_);
    return true;
  }
  const auto answer = base::unseal(secret, known->answer);
  if (!answer) {
    return reject(core::ErrorCode::conflict,
                  "nexad has crashed while it recorded this request, which may be partly executed",
                  "look at its effects, for example with 'nexa queue', before you use a new key");
  }
  responder->answer(CallAnswer{Json::parse(*answer), {}});
  return false;
}

}  // namespace nexa::daemon
