# Debian packages and RPMs of the components of install.cmake. packaging/package.sh runs CPack.

set(CPACK_PACKAGE_NAME nexapod)
string(REPLACE "-" "~" CPACK_PACKAGE_VERSION "${NEXA_VERSION}")
set(CPACK_PACKAGE_VENDOR nexapod)
set(CPACK_PACKAGE_CONTACT "nexapod developers <nexapod@example.org>" CACHE STRING
  "Maintainer of the packages")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "verified batch jobs on Slurm clusters")
set(CPACK_PACKAGE_DESCRIPTION "")
set(CPACK_RESOURCE_FILE_LICENSE "${PROJECT_SOURCE_DIR}/LICENSE")
set(CPACK_SET_DESTDIR ON)  # so that the units name /usr
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_PACKAGE_RELOCATABLE OFF)
set(CPACK_STRIP_FILES ON)
set(CPACK_THREADS 0)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_PRE_BUILD_SCRIPTS "${PROJECT_SOURCE_DIR}/cmake/package_debian_files.cmake")
set(CPACK_PROJECT_CONFIG_FILE "${PROJECT_SOURCE_DIR}/cmake/package_depends.cmake")
set(CPACK_NEXA_SOURCE_DIR "${PROJECT_SOURCE_DIR}")

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PACKAGE_SECTION science)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_RPM_COMPONENT_INSTALL ON)
set(CPACK_RPM_FILE_NAME RPM-DEFAULT)
set(CPACK_RPM_PACKAGE_LICENSE Apache-2.0)
set(CPACK_RPM_SLURM_PACKAGE_LICENSE GPL-3.0-or-later)
set(CPACK_RPM_SPEC_MORE_DEFINE "%define _build_id_links none
%global __requires_exclude select_cons_tres")
if(NEXA_CXX_RUNTIME)  # the copies are private, and the distribution's may be too old
  string(APPEND CPACK_RPM_SPEC_MORE_DEFINE "|libstdc[+][+]|libgcc_s
%global __provides_exclude_from ^/usr/lib/nexapod/runtime/")
  set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS "${NEXA_CXX_RUNTIME_DIR}")
endif()
set(CPACK_RPM_EXCLUDE_FROM_AUTO_FILELIST_ADDITION /usr/lib/systemd /usr/lib/systemd/system
  /usr/lib/systemd/user
  /usr/lib/sysusers.d /usr/share/man /usr/share/man/man1 /usr/share/man/man5 /usr/share/man/man8
  /usr/share/bash-completion /usr/share/bash-completion/completions /usr/share/zsh
  /usr/share/zsh/site-functions)

# nexa_package(COMPONENT NAME DESCRIPTION), with the scripts in packaging/scripts/COMPONENT.
macro(nexa_package component name description)
  string(TOUPPER ${component} upper)
  list(APPEND CPACK_COMPONENTS_ALL ${component})
  set(CPACK_COMPONENT_${upper}_DESCRIPTION "${description}")
  set(CPACK_DEBIAN_${upper}_PACKAGE_NAME ${name})
  set(CPACK_RPM_${upper}_PACKAGE_NAME ${name})
  set(scripts "${PROJECT_SOURCE_DIR}/packaging/scripts/${component}")
  file(GLOB CPACK_DEBIAN_${upper}_PACKAGE_CONTROL_EXTRA "${scripts}/*")
  if(EXISTS "${scripts}/postinst")
    set(CPACK_RPM_${upper}_POST_INSTALL_SCRIPT_FILE "${scripts}/postinst")
  endif()
  if(EXISTS "${scripts}/prerm")
    set(CPACK_RPM_${upper}_PRE_UNINSTALL_SCRIPT_FILE "${scripts}/prerm")
  endif()
endmacro()

nexa_package(client nexapod "The command nexa, with the simulator, examples and documentation.")
nexa_package(node nexapod-node "The program nexad, which runs replicas on nodes and for nexa run.")
nexa_package(daemon nexapod-daemon "The system service nexad, which validates and settles jobs.")
nexa_package(agent nexapod-agent "The user service that contributes a machine to a cluster.")
if(TARGET nexa_mpi)
  nexa_package(mpi nexapod-mpi "Lets simulations and studies use the ranks of mpirun.")
endif()
if(TARGET nexa-slurm)
  nexa_package(slurm nexapod-slurm "The plugins for Slurm, and the gateway from nexad to Slurm.")
  get_target_property(CPACK_NEXA_EXACT_SLURM nexa-slurm NEXA_EXACT_SLURM)
endif()

include(CPack)
