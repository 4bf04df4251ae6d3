#include "formats/job/image_lookup.hpp"

#include <cstdlib>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "base/net/proxy.hpp"
#include "base/net/source_url.hpp"
#include "base/os/run_program.hpp"
#include "base/text/strict_json.hpp"

namespace nexa::formats {
namespace {

constexpr std::string_view image_scheme = "docker://";

core::Result<std::string> inspect_image(std::vector<std::string> words, const std::string& image,
                                        bool is_anonymous) {
  words.insert(words.begin(), {"skopeo", "inspect"});
  // podman, which pulls the image, reads this variable. Older releases of skopeo do not.
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment meanwhile.
  if (const char* const registries = std::getenv("CONTAINERS_REGISTRIES_CONF"))
    words.insert(words.begin() + 1, {"--registries-conf", registries});
  if (is_anonymous) words.emplace_back("--no-creds");
  words.push_back(image);
  auto said =
      base::run_program({.words = std::move(words), .folder = {}, .longest = core::seconds(30)});
  if (said) return said;
  if (said.error().code == core::ErrorCode::not_found) {
    return core::make_error(core::ErrorCode::unsupported,
                            "cannot look up the image '" + image + "': skopeo was not found",
                            "install the package 'skopeo', or give the job a command and append "
                            "@sha256: and the digest to the image");
  }
  // The rest of skopeo's log line is its time and level.
  std::string why = said.error().message;
  constexpr std::string_view message_key = " msg=";
  if (const std::size_t at = why.find(message_key); at != std::string::npos)
    why.erase(0, at + message_key.size());
  return core::make_error(core::ErrorCode::not_found,
                          "cannot look up the image '" + image + "': " + why,
                          "check its name and tag");
}

std::vector<std::string> command_in(const nlohmann::ordered_json& image) {
  std::vector<std::string> command;
  const auto config = image.find("config");
  if (config == image.end() || !config->is_object()) return command;
  for (const char* const key : {"Entrypoint", "Cmd"}) {
    for (const auto& word : config->value(key, nlohmann::ordered_json())) {
      if (word.is_string()) command.push_back(word.get<std::string>());
    }
  }
  const auto directory = config->value("WorkingDir", nlohmann::ordered_json());
  if (!command.empty() && directory.is_string() && directory.get<std::string>().size() > 1) {
    command.insert(command.begin(),
                   {"/bin/sh", "-c", R"(cd "$0" && exec "$@")", directory.get<std::string>()});
  }
  return command;
}

}  // namespace

std::string registry_of(const std::string& image) {
  if (!image.starts_with(image_scheme)) return {};
  const std::string name = image.substr(image_scheme.size());
  const std::string first = name.substr(0, name.find('/'));
  const bool is_host = first.find_first_of(".:") != std::string::npos || first == "localhost";
  return is_host && first != name ? first : std::string();
}

bool is_private_registry(const std::string& registry) {
  return !registry.empty() && !base::private_address_of(base::host_of_authority(registry)).empty();
}

core::Result<PinnedImage> look_up_image(const std::string& image, bool is_anonymous) {
  const std::size_t at = image.find('@');
  std::string name = image.substr(0, at);
  if (const std::size_t colon = name.rfind(':'); colon > name.rfind('/')) name.resize(colon);
  PinnedImage pinned;
  if (at == std::string::npos) {
    const auto digest =
        inspect_image({"--no-tags", "--format", "{{.Digest}}"}, image, is_anonymous);
    if (!digest) return digest.error();
    pinned.image = name + '@' + *digest;
  } else {
    pinned.image = name + image.substr(at);
  }
  const auto text = inspect_image({"--config"}, pinned.image, is_anonymous);
  if (!text) return text.error();
  const auto config = base::parse_strict_json(*text, "the image's configuration");
  if (!config) return config.error();
  pinned.command = command_in(*config);
  return pinned;
}

}  // namespace nexa::formats
