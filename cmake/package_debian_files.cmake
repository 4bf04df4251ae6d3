# Script: adapts CPack's staged files to Debian's policy.
if(NOT CPACK_GENERATOR STREQUAL "DEB")
  return()
endif()

set(ENV{LC_ALL} C)
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
foreach(component IN LISTS CPACK_COMPONENTS_ALL)
  string(TOUPPER ${component} upper)
  set(name ${CPACK_DEBIAN_${upper}_PACKAGE_NAME})
  set(share "${CPACK_TEMPORARY_DIRECTORY}/${component}/usr/share")
  file(READ "${CPACK_NEXA_SOURCE_DIR}/NOTICE" notice)
  file(WRITE "${share}/doc/${name}/copyright" "Copyright the nexapod developers\n\n${notice}
The licences are in /usr/share/common-licenses/Apache-2.0 and /usr/share/common-licenses/GPL-3.\n")
  file(WRITE "${share}/doc/${name}/changelog" "${name} (${CPACK_PACKAGE_VERSION}) unstable; \
urgency=medium\n\n  * See /usr/share/doc/nexapod/CHANGELOG.md.\n\n\
 -- ${CPACK_PACKAGE_CONTACT}  ${date}\n")
  file(GLOB pages "${share}/man/man?/*")
  execute_process(COMMAND gzip -9n "${share}/doc/${name}/changelog" ${pages}
    COMMAND_ERROR_IS_FATAL ANY)
endforeach()

set(zsh "${CPACK_TEMPORARY_DIRECTORY}/client/usr/share/zsh")
file(RENAME "${zsh}/site-functions" "${zsh}/vendor-completions")

if(CPACK_NEXA_EXACT_SLURM)
  file(WRITE "${CPACK_TEMPORARY_DIRECTORY}/slurm/usr/share/lintian/overrides/nexapod-slurm"
    "# This plugin extends Slurm's own of the same name, which lies in Slurm's plugin directory.
nexapod-slurm: custom-library-search-path *select_cons_tres.so*\n")
endif()
