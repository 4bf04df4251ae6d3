# What `cmake --install build/release` copies below the prefix. Each component is one package.
include(GNUInstallDirs)

set(nexa_share "${CMAKE_INSTALL_DATADIR}/nexapod")
set(nexa_generated "${CMAKE_CURRENT_BINARY_DIR}/generated")

# nexa_install_configured(TEMPLATE DESTINATION COMPONENT): a file that names the programs. Their
# place may be known at installation only (--prefix).
function(nexa_install_configured template destination component)
  cmake_path(GET template STEM LAST_ONLY name)
  install(CODE "
    cmake_path(ABSOLUTE_PATH CMAKE_INSTALL_PREFIX OUTPUT_VARIABLE prefix)
    set(bindir \"\${prefix}/${CMAKE_INSTALL_BINDIR}\")
    set(program \"\${bindir}/nexad\")
    set(readme \"\${prefix}/${CMAKE_INSTALL_DOCDIR}/README.md\")
    configure_file(\"${PROJECT_SOURCE_DIR}/${template}\" \"${nexa_generated}/${name}\" @ONLY)"
    COMPONENT ${component})
  install(FILES "${nexa_generated}/${name}" DESTINATION "${destination}" COMPONENT ${component})
endfunction()

# nexa_install_output(TARGET ARGUMENTS NAME DESTINATION COMPONENT): what a program prints.
function(nexa_install_output target arguments name destination component)
  install(CODE "execute_process(COMMAND \"$<TARGET_FILE:${target}>\" ${arguments}
    OUTPUT_FILE \"${nexa_generated}/printed\" COMMAND_ERROR_IS_FATAL ANY)" COMPONENT ${component})
  install(FILES "${nexa_generated}/printed" RENAME ${name} DESTINATION "${destination}"
    COMPONENT ${component})
endfunction()

# nexa_install_program(TARGET COMPONENT)
function(nexa_install_program target component)
  nexa_link_cxx_runtime(${target} "${CMAKE_INSTALL_BINDIR}")
  install(TARGETS ${target} RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT ${component})
endfunction()

nexa_install_program(nexa client)
install(FILES ${NEXA_CXX_RUNTIME} DESTINATION lib/nexapod/runtime COMPONENT client)
install(DIRECTORY configs examples DESTINATION "${nexa_share}" COMPONENT client)
install(DIRECTORY schemas DESTINATION "${nexa_share}" COMPONENT client
  FILES_MATCHING PATTERN "*.json")
install(FILES LICENSE NOTICE README.md CHANGELOG.md CONTRIBUTING.md
  DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT client)
install(DIRECTORY docs DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT client)
install(CODE "
  file(REMOVE_RECURSE \"${nexa_generated}/man\")
  execute_process(COMMAND \"$<TARGET_FILE:nexa>\" manual \"${nexa_generated}/man\"
    COMMAND_ERROR_IS_FATAL ANY)" COMPONENT client)
install(DIRECTORY "${nexa_generated}/man/" DESTINATION "${CMAKE_INSTALL_MANDIR}" COMPONENT client)
nexa_install_output(nexa "completion bash" nexa
  "${CMAKE_INSTALL_DATADIR}/bash-completion/completions" client)
nexa_install_output(nexa "completion zsh" _nexa
  "${CMAKE_INSTALL_DATADIR}/zsh/site-functions" client)

if(TARGET nexa_mpi)
  install(TARGETS nexa_mpi LIBRARY DESTINATION lib/nexapod COMPONENT mpi)
endif()

nexa_install_program(nexad node)
nexa_install_output(nexad --manual nexad.8 "${CMAKE_INSTALL_MANDIR}/man8" node)
nexa_install_configured(packaging/systemd/nexad-delivery.service.in lib/systemd/system node)
nexa_install_configured(packaging/apparmor/nexapod.in "${nexa_share}/apparmor" node)

nexa_install_configured(packaging/systemd/nexapod-agent.service.in lib/systemd/user agent)

nexa_install_configured(packaging/systemd/nexad.service.in lib/systemd/system daemon)
install(DIRECTORY deploy/monitoring DESTINATION "${nexa_share}" COMPONENT daemon)
install(FILES packaging/systemd/nexapod.sysusers DESTINATION lib/sysusers.d RENAME nexapod.conf
  COMPONENT daemon)

if(TARGET nexa-slurm)
  nexa_install_program(nexa-slurm slurm)
  get_target_property(plugins nexa-slurm NEXA_PLUGINS)
  install(TARGETS ${plugins} LIBRARY DESTINATION lib/nexapod/slurm COMPONENT slurm)
  install(FILES plugins/slurm/COPYING DESTINATION "${CMAKE_INSTALL_DOCDIR}"
    RENAME COPYING.slurm COMPONENT slurm)
endif()
