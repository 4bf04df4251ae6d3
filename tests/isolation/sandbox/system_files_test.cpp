#include "isolation/sandbox/system_files.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <set>
#include <string>

#include "tests/base/scratch.hpp"

namespace nexa::isolation::system_files_test {
namespace {

namespace fs = std::filesystem;

TEST(SystemFiles, OnlyPublicConfigurationOfKnownSoftwareIsCopied) {
  const base::testing::Scratch scratch;
  const auto put = [&](const std::string& name, unsigned mode) {
    const fs::path path = scratch.file(name);
    fs::create_directories(path.parent_path());
    fs::permissions(path.parent_path(), fs::perms{0755});
    fs::permissions(scratch.file(name, "text"), static_cast<fs::perms>(mode));
  };
  for (const char* const name :
       {"etc/R/Renviron", "etc/java-17-openjdk/jvm.cfg", "etc/maven/m2.conf", "managed/papersize",
        "etc/java-17-openjdk/jmxremote.password", "etc/maven/settings.xml", "etc/pip.conf",
        "etc/mysql/my.cnf", "etc/R/closed/file", "etc/fonts/fonts.conf"}) {
    put(name, 0644);
  }
  put("etc/R/token", 0640);
  fs::permissions(scratch.file("etc/R/closed"), fs::perms{0750});
  fs::create_symlink("../mysql/my.cnf", scratch.file("etc/R/link"));
  fs::create_symlink("../managed/papersize", scratch.file("etc/papersize"));
  const fs::path copy = scratch.file("copy");
  fs::create_directory(copy);

  std::set<std::string> offered;
  const auto mount = [&](const std::string&, const std::string& to) {
    offered.insert(fs::path(to).lexically_relative(copy));
    return false;
  };
  ASSERT_TRUE(copy_software_config(scratch.file("etc"), copy, mount));
  EXPECT_EQ(offered, std::set<std::string>{"fonts"});
  std::set<std::string> readable;
  for (const auto& entry : fs::recursive_directory_iterator(copy)) {
    if (entry.is_regular_file()) readable.insert(entry.path().lexically_relative(copy));
  }
  EXPECT_EQ(readable,
            (std::set<std::string>{"R/Renviron", "fonts/fonts.conf", "java-17-openjdk/jvm.cfg",
                                   "maven/m2.conf", "papersize"}));
}

}  // namespace
}  // namespace nexa::isolation::system_files_test
