#!/usr/bin/env python3
"""Checks the direction of every #include against the table of the modules.

A module may include the modules in its row, and the libraries in LIBRARIES that name it. Within a
module, a subdirectory may include only itself and those before it in LAYERS. The pure modules
include nothing but modules and the standard library, and of that only what can neither read a clock
nor touch a file.
"""

import re

import tidy

# Which modules each module may include, as in docs/dev/architecture.md.
PURE = {"core", "tier", "ledger", "validator", "scheduler", "coordinator", "simulator"}
DECISIONS = PURE - {"simulator"}
SYSTEM = {"base", "journal", "formats", "isolation", "verify"}
MODULES = {
    "core": set(),
    "tier": {"core"},
    "ledger": {"core"},
    "validator": {"core"},
    "scheduler": {"core"},
    "coordinator": DECISIONS,
    "simulator": DECISIONS,
    "tuner": PURE,
    "base": {"core", "validator"},
    "journal": {"core", "ledger", "base"},
    "formats": DECISIONS | {"base"},
    "isolation": {"core", "base", "formats"},
    "verify": {"core", "ledger", "validator", "base", "formats", "isolation"},
    "plugins": {"core", "validator", "scheduler", "base", "formats", "isolation"},
    "protocol": {"core", "validator"} | SYSTEM - {"journal"},
    "worker": {"core", "ledger", "validator", "protocol"} | SYSTEM - {"journal"},
    "daemon": DECISIONS | SYSTEM | {"protocol", "worker"},
    "experiment": PURE | {"tuner", "base", "journal", "formats", "daemon/state", "daemon/log"},
    "cli": PURE | SYSTEM | {"tuner", "protocol", "worker", "experiment"},
}
# The parts of each module, lowest first. "." stands for the files at its top, and a name may be
# that of a file, without its suffix. Parts that "+" joins may include each other.
LAYERS = {
    "core": ". bytes containers model storage",
    "ledger": ". containers proofs accounts contracts escrow stored_fields policies",
    "validator": "compare evidence .+policies+checks",
    "scheduler": ". containers placement queue backfill slurm+engine+pass policies",
    "simulator": ".+behaviours workloads model results audit credits run checks",
    "tuner": ".+mpi",
    "base": "os text yaml crypto tree net sql metrics",
    "formats": "fields records slurm traces job config results hardware",
    "isolation": "sandbox readings native observe",
    "verify": "compare attest judge runs",
    "worker": "screening .+checks agent",
    "daemon": "state log store events tasks verify backend screening api http .",
    "experiment": "external run+site+record compare study replay",
    "cli": "common sim ledger result job slurm doctor node agent manual .",
    "plugins": "slurm",
}
# daemon/state is pure too. Beyond the pure modules it may include only these, which do no I/O.
STATE_INCLUDES = (r"daemon/state/.+|protocol/(control_job|agent_messages|observed_job)\.hpp"
                  r"|base/(text/.+|crypto/sha256\.hpp)"
                  r"|formats/config/((cluster|tier)_file|policy_sections)\.hpp"
                  r"|formats/job/(job_file|task_names|variable_digest)\.hpp")
HOSTS = SYSTEM | {"protocol", "worker", "daemon", "experiment", "cli"}

# Which modules may include the headers of a library. A header that matches no row and is not of
# the standard library is a finding in every module.
LIBRARIES = [
    (r"hwloc(\.h|/.+)", {"formats"}),
    (r"yaml-cpp/.+", {"base"}),
    (r"(hdf5|hdf5_hl|H5\w+)\.h", {"formats", "verify"}),
    (r"(zlib|zconf|lzma|zstd)\.h", {"base", "formats"}),
    (r"sodium(\.h|/.+)", {"base"}),
    (r"curl/.+", {"base"}),
    (r"(seccomp|ucontext|link|pthread)\.h", {"isolation"}),
    (r"munge\.h", {"base"}),
    (r"archive(_entry)?\.h|re2/.+", {"base", "isolation", "verify"}),
    (r"openssl/.+", {"base", "worker"}),
    (r"(sqlite3|libpq-fe)\.h", {"base", "verify"}),
    (r"nlohmann/.+", HOSTS | {"plugins"}),
    (r"fmt/.+", HOSTS | {"tuner"}),
    (r"spdlog/.+", {"cli", "daemon"}),
    (r"CLI/.+", {"cli", "daemon"}),
    (r"boost/beast/.+", {"daemon"}),
    (r"prometheus/.+", {"base"}),
    (r"Eigen/.+", {"validator", "tuner", "formats"}),
    (r"boost/lockfree/.+", {"plugins"}),
    (r"boost/.+", {"tuner"}),
    (r"mpi\.h", {"tuner"}),
    (r"slurm/.+|src/.+|config\.h", {"plugins"}),
    (r"(\w+mmintrin|arm_neon)\.h", {"formats"}),
    # POSIX and Linux
    (r"(unistd|fcntl|signal|termios|dirent|dlfcn|fnmatch|glob|poll|pwd|grp|netdb|ifaddrs|sched"
     r"|spawn|malloc"
     r"|cpuid)\.h",
     HOSTS | {"tuner", "plugins"}),
    (r"(sys|net|netinet|arpa|linux)/.+", HOSTS | {"tuner", "plugins"}),
]

STANDARD = set("""
algorithm any array atomic barrier bit bitset charconv chrono codecvt compare complex concepts
condition_variable coroutine deque exception execution filesystem format forward_list fstream
functional future initializer_list iomanip ios iosfwd iostream istream iterator latch limits list
locale map memory memory_resource mutex new numbers numeric optional ostream queue random ranges
ratio regex scoped_allocator semaphore set shared_mutex source_location span sstream stack
stdexcept stop_token streambuf string string_view strstream syncstream system_error thread tuple
type_traits typeindex typeinfo unordered_map unordered_set utility valarray variant vector version
cassert cctype cerrno cfenv cfloat cinttypes climits clocale cmath csetjmp csignal cstdarg cstddef
cstdint cstdio cstdlib cstring ctime cuchar cwchar cwctype
""".split())

# Files, clocks, threads, global state and the random numbers that differ between libraries.
# <chrono> is allowed: the duration types are used, and the clocks are caught by purity.py.
IMPURE = set("""
barrier condition_variable csignal cstdio ctime filesystem format fstream future iostream istream
latch locale mutex random regex semaphore shared_mutex stop_token syncstream thread clocale codecvt
""".split())

INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')


def problem(module, quote, header):
    """Why `module` may not include the header, or None."""
    target = header.split("/")[0]
    if quote == '"' and target in MODULES:
        allowed = (module, *MODULES[module])
        if not header.startswith(tuple(f"{name}/" for name in allowed)):
            return f"is not allowed: {module} must not know {target}"
        return None
    if quote == "<" and header in STANDARD:
        if module in PURE and header in IMPURE:
            return f"is not allowed in the pure module {module}"
        return None
    for pattern, modules in LIBRARIES:
        if re.fullmatch(pattern, header):
            return None if module in modules else f"is not allowed in {module}"
    if quote == '"':
        return "is not written from the root of the repository"
    return "is neither of the standard library nor in the table of tests/tidy/layers.py"


def layer_of(path):
    """The position in LAYERS and the name of the part that has a file; None if there is none."""
    module, first, *rest = path.split("/")
    names = [first] if rest else [first.split(".")[0], "."]
    layers = [layer.split("+") for layer in LAYERS.get(module, ".").split()]
    return next(((rank, name) for name in names for rank, layer in enumerate(layers)
                 if name in layer), None)


def layer_problem(path, header):
    """Why a file may not include a header of its own module, or None."""
    module = path.split("/")[0]
    if not header.startswith(module + "/"):
        return None
    own, other = layer_of(path), layer_of(header)
    if own and other and other[0] > own[0]:
        return f"is not allowed: in {module}, {own[1]} lies below {other[1]}"
    return None


def state_problem(quote, header):
    """Why daemon/state may not include the header, or None."""
    if quote == "<":
        is_pure = header in STANDARD - IMPURE or header.startswith(("fmt/", "nlohmann/"))
    else:
        is_pure = header.split("/")[0] in DECISIONS or re.fullmatch(STATE_INCLUDES, header)
    return None if is_pure else "is not allowed in the pure module daemon/state"


def check(root):
    findings = []
    for module in MODULES:
        for path in tidy.files(root / module, "*.cpp", "*.hpp", "*.h", "*.c"):
            name = str(path.relative_to(root))
            if not layer_of(name):
                findings.append(f"{name}: belongs in a subdirectory that LAYERS lists")
            for number, text in tidy.lines(path):
                match = INCLUDE.match(text)
                why = match and (problem(module, match[1], match[2])
                                 or layer_problem(name, match[2]))
                if match and path.parent == root / "daemon/state":
                    why = why or state_problem(match[1], match[2])
                if why:
                    findings.append(f"{name}:{number}: #include {match[1]}{match[2]} {why}")
    return findings


GOOD = {
    "core/time.hpp": "#pragma once\n#include <chrono>\n#include <cstdint>\n",
    "scheduler/engine/a.cpp": '#include "scheduler/queue/a.hpp"\n#include "core/time.hpp"\n',
    "base/yaml/a.cpp": '#include <yaml-cpp/yaml.h>\n#include <fstream>\n#include "base/os/a.hpp"\n',
    "experiment/replay/a.cpp": '#include "daemon/log/fact_replay.hpp"\n',
    "cli/main.cpp": "#include <CLI/CLI.hpp>\n#include <nlohmann/json.hpp>\n#include <iostream>\n",
    "plugins/slurm/a.cpp": '#include "config.h"\n#include "src/common/log.h"\n'
                           '#include "plugins/slurm/a.hpp"\n',
    "build/core/generated.cpp": "#include <fstream>\n",
}
BAD = [
    ({"cli/sim/a.cpp": '#include "daemon/log/fact_log.hpp"\n'}, "cli must not know daemon"),
    ({"experiment/run/a.cpp": '#include "daemon/api/api.hpp"\n'}, "must not know daemon"),
    ({"isolation/native/a.cpp": '#include "verify/compare/a.hpp"\n'}, "must not know verify"),
    ({"daemon/store/a.cpp": '#include "daemon/api/api.hpp"\n'}, "store lies below api"),
    ({"daemon/api/a.cpp": '#include "daemon/daemon.hpp"\n'}, r"api lies below \."),
    ({"scheduler/policy.hpp": '#include "scheduler/pass.hpp"\n'}, "lies below pass"),
    ({"daemon/misc/a.cpp": ""}, "that LAYERS lists"),
    ({"scheduler/a.cpp": '#include "ledger/accounts/ledger.hpp"\n'},
     "scheduler must not know ledger"),
    ({"worker/a.cpp": '#include "daemon/daemon.hpp"\n'}, "worker must not know daemon"),
    ({"protocol/a.cpp": '#include "worker/executor.hpp"\n'}, "protocol must not know worker"),
    ({"experiment/run/a.cpp": '#include "cli/app.hpp"\n'}, "experiment must not know cli"),
    ({"daemon/state/a.cpp": '#include "base/os/storage.hpp"\n'}, "pure module daemon/state"),
    ({"daemon/state/a.cpp": "#include <fstream>\n"}, "pure module daemon/state"),
    ({"base/a.hpp": ""}, "belongs in a subdirectory"),
    ({"core/a.cpp": '#include "scheduler/engine/engine.hpp"\n'}, "core must not know scheduler"),
    ({"scheduler/policies/a.cpp": '#include "formats/traces/swf.hpp"\n'},
     "scheduler must not know formats"),
    ({"base/os/a.cpp": '#include "simulator/run/simulation.hpp"\n'},
     "base must not know simulator"),
    ({"simulator/a.cpp": '\n  #  include "cli/common/table.hpp"\n'},
     r"a\.cpp:2: .* must not know cli"),
    ({"daemon/a.cpp": '#include "cli/common/table.hpp"\n'}, "daemon must not know cli"),
    ({"core/a.hpp": "#include <fstream>\n"}, "not allowed in the pure module core"),
    ({"tier/a.hpp": "#include <iostream>\n"}, "not allowed in the pure module tier"),
    ({"scheduler/a.cpp": "#include <thread>\n"}, "not allowed in the pure module scheduler"),
    ({"scheduler/a.cpp": "#include <random>\n"}, "not allowed in the pure module scheduler"),
    ({"tier/a.cpp": "#include <hwloc.h>\n"}, "hwloc.h is not allowed in tier"),
    ({"scheduler/a.cpp": "#include <unistd.h>\n"}, "unistd.h is not allowed in scheduler"),
    ({"scheduler/a.cpp": "#include <fmt/format.h>\n"}, "not allowed in scheduler"),
    ({"cli/a.cpp": "#include <yaml-cpp/yaml.h>\n"}, "not allowed in cli"),
    ({"cli/a.cpp": "#include <hdf5.h>\n"}, "not allowed in cli"),
    ({"simulator/a.cpp": "#include <nlohmann/json.hpp>\n"}, "not allowed in simulator"),
    ({"daemon/a.cpp": "#include <slurm/slurm.h>\n"}, "not allowed in daemon"),
    ({"base/os/a.cpp": '#include "src/common/log.h"\n'}, "not allowed in base"),
    ({"plugins/slurm/a.cpp": '#include "daemon/inbox.hpp"\n'}, "plugins must not know daemon"),
    ({"base/os/a.cpp": "#include <folly/Range.h>\n"}, "neither of the standard library"),
    ({"base/os/a.cpp": '#include "yaml.hpp"\n'}, "not written from the root"),
    ({"core/a.cpp": '#include "../base/yaml.hpp"\n'}, "not written from the root"),
]

if __name__ == "__main__":
    tidy.run(check, GOOD, BAD)
