nexa_module(formats DEPENDS core tier ledger validator scheduler coordinator base
  UNITS config:4 job slurm FAST records+traces results:2 ALONE hardware/node_benchmark.cpp
  LIBRARIES nlohmann_json::nlohmann_json fmt::fmt ZLIB::ZLIB nexa::hdf5 nexa::hwloc
            Threads::Threads Eigen3::Eigen)

# A measurement must not depend on the build type.
set_source_files_properties(hardware/node_benchmark.cpp PROPERTIES COMPILE_OPTIONS "-O3;-DNDEBUG")

include(embed)
nexa_embed(nexa_formats web/dist/report.html report_template)
nexa_embed(nexa_formats web/dist/study.html study_template)
nexa_embed(nexa_formats web/dist/comparison.html comparison_template)
nexa_embed(nexa_formats web/dist/suspects.html suspects_template)
