include(embed)

nexa_module(isolation DEPENDS core base formats EXCEPT readings/preload sandbox/pipes sandbox/init
  LIBRARIES nlohmann_json::nlohmann_json fmt::fmt nexa::re2 nexa::seccomp Threads::Threads)

# Users' programs load these libraries, so they get no sanitizer and no runtime. nexad embeds them.
file(GLOB sources CONFIGURE_DEPENDS "readings/preload/*.cpp")
add_library(nexa-readings MODULE ${sources})
file(GLOB sources CONFIGURE_DEPENDS "sandbox/pipes/*.cpp")
add_library(nexa-pipes MODULE ${sources})
file(GLOB sources CONFIGURE_DEPENDS "sandbox/init/*.cpp")
add_executable(nexa-init ${sources} ../base/os/portable.cpp
  ../base/os/posix_file.cpp ../base/os/process_family.cpp ../formats/job/output_patterns.cpp)
target_include_directories(nexa-init PRIVATE "${PROJECT_SOURCE_DIR}")
target_compile_options(nexa-init PRIVATE -Os -ffunction-sections -fdata-sections
  -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wold-style-cast)
target_link_options(nexa-init PRIVATE -static -s LINKER:--gc-sections)
foreach(library nexa-readings nexa-pipes)
  target_include_directories(${library} PRIVATE "${PROJECT_SOURCE_DIR}")
  target_compile_options(${library} PRIVATE -O2 -fno-exceptions -fno-rtti -fno-threadsafe-statics
    -fvisibility=hidden -ftls-model=initial-exec -U_FORTIFY_SOURCE -Wp,-U_GLIBCXX_ASSERTIONS
    -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wold-style-cast)
  target_link_options(${library} PRIVATE -nostdlib -s LINKER:-z,now LINKER:--no-as-needed)
endforeach()
# Before glibc 2.34, dlsym and threads are not in the C library. bash itself links libdl.
target_link_libraries(nexa-readings PRIVATE -l:libdl.so.2 -l:libpthread.so.0 gcc)
nexa_embed(nexa_isolation nexa-init init_program)
nexa_embed(nexa_isolation nexa-pipes pipe_library)
nexa_embed(nexa_isolation nexa-readings readings_library)
