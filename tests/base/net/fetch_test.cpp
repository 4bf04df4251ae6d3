#include "base/net/fetch.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "tests/base/foreign.hpp"
#include "tests/base/scratch.hpp"
#include "tests/paths.hpp"

namespace nexa::base::fetch_test {
namespace {

using core::ErrorCode;
using testing::Foreign;
using testing::Scratch;
namespace fs = std::filesystem;

/// The servers of fetch_server.py, and certificates for them.
class Servers {
 public:
  explicit Servers(const std::string& folder) {
    const std::string prepare =
        "set -eu; cd " + folder +
        "\nfor name in ca stranger good expired; do\n"
        "  openssl ecparam -name prime256v1 -genkey -noout -out $name.key\n"
        "done\n"
        "echo subjectAltName=IP:127.0.0.1 > names\n"
        "openssl req -x509 -key ca.key -subj /CN=authority -days 2 -out ca.crt\n"
        "openssl req -x509 -key stranger.key -subj /CN=stranger -days 2 -out stranger.crt"
        " -addext subjectAltName=IP:127.0.0.1\n"
        "sign() {\n"
        "  openssl req -new -key $1.key -subj /CN=$1 -out $1.csr\n"
        "  openssl x509 -req -in $1.csr -CA ca.crt -CAkey ca.key -CAcreateserial -extfile names"
        " -out $1.crt $2\n"
        "}\n"
        "sign good '-days 2'\n"
        "sign expired '-days -1' ||"  // which OpenSSL refuses from 3.4
        " sign expired '-not_before 20200101000000Z -not_after 20200102000000Z'\n"
        "for name in good expired stranger; do cat $name.key $name.crt > $name.pem; done";
    const Foreign prepared = testing::run(prepare);
    EXPECT_EQ(prepared.status, 0) << prepared.output;
    int in[2];
    int out[2];
    EXPECT_EQ(::pipe2(in, O_CLOEXEC), 0);
    EXPECT_EQ(::pipe2(out, O_CLOEXEC), 0);
    child_ = ::fork();
    if (child_ == 0) {
      ::dup2(in[0], 0);
      ::dup2(out[1], 1);
      ::execlp("python3", "python3",
               (test_paths::source_dir() + "/tests/base/net/fetch_server.py").c_str(),
               folder.c_str(), nullptr);
      ::_exit(127);
    }
    ::close(in[0]);
    ::close(out[1]);
    keeps_alive_.reset(in[1]);
    FILE* const ports = ::fdopen(out[0], "r");
    EXPECT_EQ(std::fscanf(ports, "%d %d %d %d %d %d %d", &good, &second, &expired, &stranger, &mute,
                          &proxy, &plain),
              7);
    std::fclose(ports);
  }
  Servers(const Servers&) = delete;
  Servers& operator=(const Servers&) = delete;
  ~Servers() {
    ::kill(child_, SIGKILL);
    ::waitpid(child_, nullptr, 0);
  }

  int good = 0;
  int second = 0;
  int expired = 0;
  int stranger = 0;
  int mute = 0;
  int proxy = 0;
  int plain = 0;

 private:
  pid_t child_ = -1;
  FileDescriptor keeps_alive_;
};

std::string file_of_server() {
  std::string text;
  for (int i = 0; i < 1000; ++i) text += "the file\n";
  return text;
}

std::string host_of(int port) {
  return "127.0.0.1:" + std::to_string(port);
}

class Fetch : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!Foreign::has("openssl")) GTEST_SKIP() << "the program openssl is not installed";
    servers_ = std::make_unique<Servers>(scratch_.path());
    cache_ = std::make_unique<ContentCache>(*ContentCache::open(scratch_.file("cache")));
    limits_.trusted_hosts = {host_of(servers_->good)};
    limits_.ca_file = scratch_.file("ca.crt");
    limits_.stall = core::seconds(20);
    limits_.first_pause = core::Duration{1000};
  }

  [[nodiscard]] std::string url(const std::string& path) const {
    return "https://" + host_of(servers_->good) + path;
  }
  [[nodiscard]] core::Result<void> get(const std::string& source) const {
    return fetch(source, pin_, *cache_, limits_);
  }
  /// Fetches what must fail, and looks whether anything of it stayed.
  [[nodiscard]] core::Error failure(const std::string& source) const {
    const core::Result<void> fetched = get(source);
    EXPECT_FALSE(fetched) << source;
    EXPECT_FALSE(cache_->find(pin_)) << source;
    for (const auto& entry : fs::recursive_directory_iterator(cache_->folder())) {
      EXPECT_FALSE(entry.is_regular_file()) << entry.path();
    }
    return fetched ? core::Error{} : fetched.error();
  }
  [[nodiscard]] ErrorCode code(const std::string& source) const { return failure(source).code; }
  [[nodiscard]] std::vector<std::string> requests() const {
    std::vector<std::string> lines;
    std::ifstream file(scratch_.file("requests"));
    for (std::string line; std::getline(file, line);) lines.push_back(line);
    return lines;
  }

  Scratch scratch_;
  std::unique_ptr<Servers> servers_;
  std::unique_ptr<ContentCache> cache_;
  FetchLimits limits_;
  core::Digest pin_ = sha256(file_of_server());
};

TEST_F(Fetch, BringsAFileIntoTheCacheAndDoesNotAskForItAgain) {
  std::uint64_t most = 0;
  std::uint64_t of = 0;
  const auto progress = [&](const FetchProgress& now) {
    most = std::max(most, now.bytes);
    of = std::max(of, now.of);
    return true;
  };
  const auto done = fetch(url("/file"), pin_, *cache_, limits_, progress);
  ASSERT_TRUE(done) << done.error().message;
  EXPECT_EQ(testing::bytes_of(*cache_->find(pin_)), file_of_server());
  EXPECT_EQ(most, 9000U);
  EXPECT_EQ(of, 9000U);
  ASSERT_TRUE(get(url("/file")));
  EXPECT_EQ(requests(),
            std::vector<std::string>{std::to_string(servers_->good) + " GET /file HTTP/1.1"});
}

TEST_F(Fetch, RefusesAFileThatIsNotWhatWasPinned) {
  pin_ = sha256("something else");
  const core::Error error = failure(url("/file"));
  EXPECT_EQ(error.code, ErrorCode::refused);
  EXPECT_NE(error.message.find(core::to_hex(pin_)), std::string::npos) << error.message;
  EXPECT_NE(error.message.find(core::to_hex(sha256(file_of_server()))), std::string::npos);
}

TEST_F(Fetch, FollowsRedirectsToHttpsOnly) {
  EXPECT_TRUE(get(url("/to/" + url("/file"))));
  fs::remove(*cache_->find(pin_));
  for (const std::string& target :
       {std::string("file:///etc/passwd"), "http://" + host_of(servers_->mute) + "/x",
        std::string("ftp://127.0.0.1/x"), std::string("gopher://127.0.0.1/x"),
        std::string("s3://bucket/key"), "https://user:secret@" + host_of(servers_->good) + "/file",
        "http://" + host_of(servers_->good) + "/file"}) {
    const core::Error error = failure(url("/to/" + target));
    EXPECT_EQ(error.code, ErrorCode::refused) << target << ": " << error.message;
  }
  for (const std::string& line : requests()) {
    EXPECT_TRUE(line.starts_with(std::to_string(servers_->good) + " GET /to/") ||
                line.find("/file") != std::string::npos)
        << line;
  }
}

TEST_F(Fetch, RefusesAddressesOfThisMachineBeforeAndAfterARedirect) {
  const core::Error hop = failure(url("/to/https://" + host_of(servers_->second) + "/file"));
  EXPECT_EQ(hop.code, ErrorCode::refused);
  EXPECT_NE(hop.message.find("127.0.0.1"), std::string::npos) << hop.message;
  const std::string port = std::to_string(servers_->second);
  for (const std::string host : {"127.0.0.1", "localhost", "[::1]", "2130706433", "0x7f.1", "0",
                                 "[::ffff:127.0.0.1]", "017700000001"}) {
    EXPECT_EQ(code("https://" + host + ":" + port + "/file"), ErrorCode::refused) << host;
  }
  for (const std::string& line : requests()) {
    EXPECT_TRUE(line.starts_with(std::to_string(servers_->good))) << line;
  }
  limits_.trusted_hosts.push_back(host_of(servers_->second));
  EXPECT_TRUE(get(url("/to/https://" + host_of(servers_->second) + "/file")));
}

TEST_F(Fetch, EndsRedirectsThatDoNotEnd) {
  EXPECT_EQ(code(url("/loop")), ErrorCode::limit_exceeded);
  EXPECT_EQ(requests().size(), 6U);  // the first, and five redirects
  EXPECT_EQ(code(url("/count/5")), ErrorCode::limit_exceeded);
  EXPECT_NE(code(url("/endless-redirect")), ErrorCode::not_found);
  EXPECT_EQ(code(url("/nowhere")), ErrorCode::io);
  EXPECT_TRUE(get(url("/count/4")));
  limits_.redirects = 0;
  fs::remove(*cache_->find(pin_));
  EXPECT_EQ(code(url("/count/0")), ErrorCode::limit_exceeded);
  EXPECT_TRUE(get(url("/file")));
}

TEST_F(Fetch, EndsBodiesThatAreTooLongWhateverTheirLengthIsSaidToBe) {
  limits_.bytes = 1'000'000;
  EXPECT_EQ(code(url("/endless")), ErrorCode::limit_exceeded);
  EXPECT_EQ(code(url("/huge")), ErrorCode::limit_exceeded);
  limits_.bytes = 8999;
  EXPECT_EQ(code(url("/file")), ErrorCode::limit_exceeded);
  limits_.bytes = 9000;
  EXPECT_TRUE(get(url("/file")));
}

TEST_F(Fetch, DoesNotBelieveALengthThatIsWrong) {
  EXPECT_EQ(code(url("/short")), ErrorCode::io);      // fewer bytes than said
  EXPECT_EQ(code(url("/long")), ErrorCode::refused);  // only so many as said, which is another file
  const core::Result<void> negative = get(url("/negative"));
  EXPECT_TRUE(!negative || cache_->find(pin_));  // the digest decides
}

TEST_F(Fetch, GivesUpWhoIsSlowOrSilent) {
  limits_.attempts = 1;
  limits_.stall = core::seconds(1);
  limits_.least_rate = 100'000;
  EXPECT_EQ(code(url("/slow")), ErrorCode::limit_exceeded);
  EXPECT_EQ(code(url("/silent")), ErrorCode::limit_exceeded);
  limits_.trusted_hosts.push_back(host_of(servers_->mute));
  EXPECT_EQ(code("https://" + host_of(servers_->mute) + "/"), ErrorCode::limit_exceeded);
  limits_.stall = core::seconds(600);
  limits_.time = core::seconds(1);
  EXPECT_EQ(code(url("/slow")), ErrorCode::limit_exceeded);
  EXPECT_EQ(code(url("/endless")), ErrorCode::limit_exceeded);
}

TEST_F(Fetch, EndsWhenItIsToldToAlsoWhileNothingComes) {
  limits_.trusted_hosts.push_back(host_of(servers_->mute));
  for (const std::string& source :
       {url("/slow"), url("/silent"), "https://" + host_of(servers_->mute) + "/"}) {
    int calls = 0;
    const auto progress = [&calls](const FetchProgress&) { return ++calls < 5; };
    const auto fetched = fetch(source, pin_, *cache_, limits_, progress);
    ASSERT_FALSE(fetched) << source;
    EXPECT_EQ(fetched.error().code, ErrorCode::conflict) << fetched.error().message;
    for (const auto& entry : fs::recursive_directory_iterator(cache_->folder())) {
      EXPECT_FALSE(entry.is_regular_file()) << entry.path();
    }
  }
}

TEST_F(Fetch, InflatesNothing) {
  limits_.bytes = 1'000'000;  // the bomb has 50 MB inside
  EXPECT_EQ(code(url("/bomb")), ErrorCode::refused);
}

TEST_F(Fetch, EndsHeadersThatDoNotEnd) {
  EXPECT_EQ(code(url("/header-flood")), ErrorCode::limit_exceeded);
  EXPECT_EQ(code(url("/informal-flood")), ErrorCode::limit_exceeded);
}

TEST_F(Fetch, TakesTheWholeFileFromAnAnswerOf200Only) {
  EXPECT_EQ(code(url("/absent")), ErrorCode::not_found);
  EXPECT_EQ(code(url("/status/410")), ErrorCode::not_found);
  for (const char* const status : {"403", "500", "503", "206", "204", "304"}) {
    EXPECT_EQ(code(url(std::string("/status/") + status)), ErrorCode::io) << status;
  }
  EXPECT_EQ(code(url("/partial")), ErrorCode::io);
  EXPECT_EQ(code(url("/ancient")), ErrorCode::io);
}

TEST_F(Fetch, TrustsNoCertificateThatIsExpiredOrOfAStranger) {
  limits_.private_addresses = true;
  for (const int port : {servers_->expired, servers_->stranger}) {
    const core::Error error = failure("https://" + host_of(port) + "/file");
    EXPECT_EQ(error.code, ErrorCode::refused) << error.message;
    EXPECT_NE(error.message.find("certificate"), std::string::npos) << error.message;
  }
  // The certificate is for the address, and not for this name of it.
  EXPECT_EQ(code("https://localhost:" + std::to_string(servers_->good) + "/file"),
            ErrorCode::refused);
  limits_.ca_file.clear();  // the system's authorities know nothing of ours
  EXPECT_EQ(code(url("/file")), ErrorCode::refused);
  EXPECT_TRUE(requests().empty());
}

TEST_F(Fetch, AsksS3AndIpfsByWhatWasConfigured) {
  limits_.s3_endpoint = url("/");
  EXPECT_TRUE(get("s3://bucket/public file"));
  fs::remove(*cache_->find(pin_));
  EXPECT_EQ(code("s3://bucket/private"), ErrorCode::io);
  const std::string cid = "bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi";
  EXPECT_EQ(code("ipfs://" + cid), ErrorCode::unsupported);
  limits_.ipfs_gateway = url("");
  EXPECT_TRUE(get("ipfs://" + cid + "/a b"));
  const std::string server = std::to_string(servers_->good);
  EXPECT_EQ(requests(),
            (std::vector<std::string>{server + " GET /bucket/public%20file HTTP/1.1",
                                      server + " GET /bucket/private HTTP/1.1",
                                      server + " GET /ipfs/" + cid + "/a%20b HTTP/1.1"}));
}

TEST_F(Fetch, SignsRequestsToS3AsTheServerChecksThem) {
  limits_.s3_endpoint = url("");
  limits_.s3_keys = {
      .id = "TESTKEYID", .secret = "test/secret+key", .session_token = {}, .region = "eu-north-7"};
  const std::string source = "s3://bucket/a key/with+größe=1";
  const core::Result<void> signed_one = get(source);
  ASSERT_TRUE(signed_one) << signed_one.error().message;
  fs::remove(*cache_->find(pin_));
  limits_.s3_keys.session_token = "a/token+of=one";
  EXPECT_TRUE(get(source));
  fs::remove(*cache_->find(pin_));
  limits_.s3_keys.secret = "another";
  EXPECT_EQ(code(source), ErrorCode::io);
  limits_.trusted_hosts.push_back(host_of(servers_->second));
  EXPECT_TRUE(get("s3://signed-redirect/key"));  // where it leads to, no signature may arrive
}

TEST_F(Fetch, TrustsAServerThatWasConfiguredButNotWhereItLeadsTo) {
  limits_.trusted_hosts.clear();
  limits_.s3_endpoint = url("");
  limits_.ipfs_gateway = url("");
  EXPECT_TRUE(get("s3://bucket/public"));
  fs::remove(*cache_->find(pin_));
  EXPECT_TRUE(get("ipfs://bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi"));
  fs::remove(*cache_->find(pin_));
  EXPECT_EQ(code("s3://signed-redirect/key"), ErrorCode::refused);
  EXPECT_EQ(code(url("/file")), ErrorCode::refused);  // the job's file names this one
}

TEST_F(Fetch, RetriesTemporaryFailuresOnly) {
  for (const std::string how : {"408", "429", "500", "502", "503", "504", "hangs-up"}) {
    ASSERT_TRUE(get(url("/unreliable/" + how))) << how;
    fs::remove(*cache_->find(pin_));
  }
  std::size_t before = requests().size();
  EXPECT_TRUE(failure(url("/status/503")).message.ends_with("(5 attempts)"));
  EXPECT_EQ(requests().size(), before + 5);
  before = requests().size();
  EXPECT_EQ(code(url("/unreliable/403")), ErrorCode::io);
  EXPECT_EQ(code(url("/unreliable/404")), ErrorCode::not_found);
  EXPECT_EQ(requests().size(), before + 2);
}

TEST_F(Fetch, PausesAsLongAsTheServerAsksAndCanBeInterruptedMeanwhile) {
  std::string note;
  const auto progress = [&note](const FetchProgress& now) {
    note += now.retry;
    return note.empty();
  };
  const auto stopped = fetch(url("/unreliable/after-120"), pin_, *cache_, limits_, progress);
  ASSERT_FALSE(stopped);
  EXPECT_EQ(stopped.error().code, ErrorCode::conflict);
  EXPECT_TRUE(note.ends_with("; retrying in 120 s")) << note;
  EXPECT_EQ(failure(url("/unreliable/after-9000")).hint,
            "try again in 9000 s, as requested by the server");
  EXPECT_EQ(requests().size(), 2U);
}

TEST_F(Fetch, ResumesWhereATransferStoppedHoweverOftenItIsCut) {
  const core::Result<void> done = get(url("/to/" + url("/unreliable/cuts")));
  ASSERT_TRUE(done) << done.error().message;
  EXPECT_EQ(testing::bytes_of(*cache_->find(pin_)), file_of_server());
  ASSERT_EQ(requests().size(), 18U);  // a redirect and 1000 bytes, nine times
  EXPECT_TRUE(requests().back().ends_with("/unreliable/cuts HTTP/1.1 from 8000"));
}

TEST_F(Fetch, CopesWithServersThatGetRangesWrong) {
  for (const std::string how : {"short-ranges", "no-ranges", "wrong-range", "refuses-ranges"}) {
    const core::Result<void> done = get(url("/unreliable/" + how));
    ASSERT_TRUE(done) << how << ": " << done.error().message;
    EXPECT_EQ(testing::bytes_of(*cache_->find(pin_)), file_of_server()) << how;
    fs::remove(*cache_->find(pin_));
  }
  EXPECT_EQ(code(url("/unreliable/other-file")), ErrorCode::refused);
}

TEST_F(Fetch, SignsAgainForTheRegionThatS3Reports) {
  limits_.s3_endpoint = url("");
  limits_.s3_keys.id = "TESTKEYID";
  limits_.s3_keys.secret = "test/secret+key";
  for (const std::string status : {"301", "400"}) {
    ASSERT_TRUE(get("s3://elsewhere/" + status + "/eu-north-7")) << status;
    fs::remove(*cache_->find(pin_));
  }
  EXPECT_EQ(requests().size(), 4U);
  EXPECT_EQ(code("s3://elsewhere/301/not.a/region"), ErrorCode::io);
  EXPECT_EQ(requests().size(), 5U);
  EXPECT_EQ(code("s3://elsewhere/301/still-wrong-1"), ErrorCode::io);
  EXPECT_EQ(requests().size(), 7U);
}

TEST_F(Fetch, GoesThroughTheProxyUnlessTheHostIsExempt) {
  limits_.proxy = "http://me:p%40ss@" + host_of(servers_->proxy);
  ASSERT_TRUE(get(url("/unreliable/short-ranges")));
  EXPECT_EQ(requests().at(0),
            std::to_string(servers_->proxy) + " CONNECT " + host_of(servers_->good) + " HTTP/1.1");
  fs::remove(*cache_->find(pin_));
  // No resolver is asked for a label of that length; the proxy is.
  const std::string unknown = std::string(64, 'x') + ".invalid";
  EXPECT_EQ(failure("https://" + unknown + "/file").message,
            "the proxy '" + host_of(servers_->proxy) + "' returned HTTP 403 for '" + unknown + "'");
  for (const std::string scheme : {"http", "nonsense"}) {
    limits_.proxy = scheme + "://me:hushhush@" + host_of(servers_->proxy);
    const core::Error error = failure(url("/file"));
    EXPECT_NE(error.message.find("the proxy"), std::string::npos) << error.message;
    EXPECT_EQ(error.message.find("hushhush"), std::string::npos) << error.message;
  }
  limits_.no_proxy = "example.invalid, 127.0.0.0/8";
  EXPECT_TRUE(get(url("/file")));
}

TEST_F(Fetch, RefusesAddressesOfThisMachineBehindAProxyToo) {
  limits_.proxy = "http://me:p%40ss@" + host_of(servers_->proxy);
  const std::string port = ':' + std::to_string(servers_->second);
  for (const std::string host : {"127.0.0.1", "127.0.0.1.", "localhost", "[::1]", "2130706433"}) {
    EXPECT_EQ(code("https://" + host + port + "/file"), ErrorCode::refused) << host;
  }
  EXPECT_TRUE(requests().empty());
  EXPECT_EQ(code(url("/to/https://127.0.0.1" + port + "/file")), ErrorCode::refused);
  EXPECT_EQ(requests().size(), 2U);  // the tunnel and the request that redirects
}

TEST_F(Fetch, AsksAConfiguredServerOnThisMachineWithoutTls) {
  const std::string plain = "http://" + host_of(servers_->plain);
  limits_.ipfs_gateway = limits_.s3_endpoint = plain;
  limits_.proxy = "http://" + host_of(servers_->proxy);
  EXPECT_EQ(code(plain + "/file"), ErrorCode::refused);
  EXPECT_EQ(code("s3://signed-redirect/key"), ErrorCode::refused);
  EXPECT_TRUE(get("ipfs://bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi"));
}

}  // namespace
}  // namespace nexa::base::fetch_test
