# Dependencies beyond those on linked libraries. CPack reads this when it knows the version.

set(CPACK_DEBIAN_CLIENT_PACKAGE_RECOMMENDS "nexapod-node, libcurl4, libarchive13, libmunge2")
set(CPACK_DEBIAN_CLIENT_PACKAGE_SUGGESTS "nexapod-mpi, pci.ids, skopeo")
set(CPACK_DEBIAN_NODE_PACKAGE_DEPENDS "nexapod (= ${CPACK_PACKAGE_VERSION}), bubblewrap (>= 0.6)")
set(CPACK_DEBIAN_NODE_PACKAGE_SUGGESTS podman)
set(CPACK_DEBIAN_DAEMON_PACKAGE_DEPENDS "nexapod-node (= ${CPACK_PACKAGE_VERSION}), passwd")
set(CPACK_DEBIAN_DAEMON_PACKAGE_RECOMMENDS "libnetcdf19 | libnetcdf22, libcfitsio10")
set(CPACK_DEBIAN_DAEMON_PACKAGE_SUGGESTS "libpq5, skopeo")
set(CPACK_DEBIAN_AGENT_PACKAGE_DEPENDS "nexapod-node (= ${CPACK_PACKAGE_VERSION}), libcurl4")
set(CPACK_DEBIAN_AGENT_PACKAGE_RECOMMENDS "ca-certificates, podman")
set(CPACK_DEBIAN_MPI_PACKAGE_DEPENDS "nexapod (= ${CPACK_PACKAGE_VERSION})")
set(CPACK_DEBIAN_SLURM_PACKAGE_DEPENDS "nexapod-node (= ${CPACK_PACKAGE_VERSION}), libmunge2")

set(CPACK_RPM_NODE_PACKAGE_REQUIRES "nexapod = ${CPACK_PACKAGE_VERSION}, bubblewrap >= 0.6")
set(CPACK_RPM_DAEMON_PACKAGE_REQUIRES "nexapod-node = ${CPACK_PACKAGE_VERSION}")
set(CPACK_RPM_DAEMON_PACKAGE_REQUIRES_POST /usr/sbin/useradd)
set(CPACK_RPM_AGENT_PACKAGE_REQUIRES "nexapod-node = ${CPACK_PACKAGE_VERSION}, libcurl")
set(CPACK_RPM_MPI_PACKAGE_REQUIRES "nexapod = ${CPACK_PACKAGE_VERSION}")
set(CPACK_RPM_SLURM_PACKAGE_REQUIRES "nexapod-node = ${CPACK_PACKAGE_VERSION}")

# The name of libslurm ties the gateway to a major release. The plugins of slurmctld need the exact
# release, but not the same revision of the distribution's package.
if(CPACK_NEXA_EXACT_SLURM)
  string(APPEND CPACK_DEBIAN_SLURM_PACKAGE_DEPENDS
    ", slurm-wlm-basic-plugins (>= ${CPACK_NEXA_EXACT_SLURM})"
    ", slurm-wlm-basic-plugins (<< ${CPACK_NEXA_EXACT_SLURM}.0)")
  string(APPEND CPACK_RPM_SLURM_PACKAGE_REQUIRES ", slurm = ${CPACK_NEXA_EXACT_SLURM}")
endif()
