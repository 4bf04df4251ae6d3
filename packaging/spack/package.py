"""Spack recipe. docs/admin/install.md says how to use it."""
# Spack injects its API, which has no type information.
# flake8: noqa: F403, F405
# mypy: ignore-errors

from spack_repo.builtin.build_systems.cmake import CMakePackage

from spack.package import *


class Nexapod(CMakePackage):
    """Tier-aware batch scheduler with redundant-execution validation and credit accounting."""

    license("Apache-2.0")
    license("GPL-3.0-or-later", when="+slurm")

    # The sources come from `spack dev-build`, or from package_attributes.git in packages.yaml.
    version("main", branch="main")

    variant("mpi", default=True, description="Run simulations and studies under mpirun")
    variant("slurm", default=False, description="Build the SPANK plugin and the gateway")

    conflicts("%gcc@:15")
    conflicts("%clang@:21")
    requires("platform=linux")

    depends_on("c", type="build")
    depends_on("cxx", type="build")
    for tool in ("cmake@4.4:", "pkgconfig", "boost@1.74:", "cli11@2.1:", "eigen@3.4:",
                 "nlohmann-json@3.11:", "postgresql@12:+client_only"):
        depends_on(tool, type="build")
    for library in ("curl@7.61:", "fmt@8.1:", "hdf5@1.10.3:2", "hwloc@2.4:2", "libarchive@3.3:",
                    "libseccomp@2.5:", "libsodium@1.0.18:", "munge@0.5.13:", "openssl@3:",
                    "prometheus-cpp@1:", "re2+shared", "spdlog@1.9.2:", "sqlite@3.34:", "xz@5.2:",
                    "yaml-cpp@0.7:", "zlib-api", "zstd@1.4:"):
        depends_on(library)
    depends_on("mpi", when="+mpi")
    depends_on("slurm@22-05:", when="+slurm")
    depends_on("bubblewrap@0.6:", type="run")

    def cmake_args(self):
        arguments = [self.define_from_variant("NEXA_SLURM", "slurm"),
                     self.define("CMAKE_DISABLE_FIND_PACKAGE_MPI", self.spec.satisfies("~mpi"))]
        if self.spec.satisfies("+slurm"):
            arguments.append(self.define("NEXA_SLURM_PREFIX", self.spec["slurm"].prefix))
        return arguments
