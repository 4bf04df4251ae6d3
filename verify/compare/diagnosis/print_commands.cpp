#include "verify/compare/diagnosis/print_commands.hpp"

#include <array>
#include <utility>

namespace nexa::verify::compare {
namespace {

// None has a single quote, so that each fits an #SBATCH line.
constexpr std::string_view print_pickle =
    "python3 -c \"import collections.abc, io, sys, json, joblib, numpy; "
    "f = io.BufferedReader(io.FileIO(sys.argv[1])); "
    "json.dump([joblib.load(f) for _ in iter(lambda: f.closed or not f.peek(1), True)], "
    "sys.stdout, "
    "indent=0, default=lambda x: x.tolist() if isinstance(x, (numpy.ndarray, numpy.generic)) else "
    "x.__qualname__ if isinstance(x, (type, type(print), type(json.dump))) else "
    "x.hex() if isinstance(x, (bytes, bytearray)) else "
    "sorted(map(repr, x)) if isinstance(x, (set, frozenset)) else "
    "list(x) if isinstance(x, collections.abc.Iterator) else x.__reduce_ex__(2))\"";
// The formats of text keep only the first band.
constexpr std::string_view print_raster = "gdal_translate -q -of netCDF {} out.nc && cat out.nc";

constexpr std::array<std::pair<std::string_view, std::string_view>, 13> print_commands{{
    {".tpr", "gmx -quiet dump -s"},
    {".trr", "gmx -quiet dump -f"},
    {".xtc", "gmx -quiet dump -f"},
    {".edr", "gmx -quiet dump -e"},
    {".bam", "samtools view -h --no-PG"},
    {".bcf", "bcftools view --no-version"},
    {".tif", print_raster},
    {".tiff", print_raster},
    {".joblib", print_pickle},
    {".pkl", print_pickle},
    {".pickle", print_pickle},
    {".rds", "Rscript -e \"cat(rawToChar(serialize(readRDS(commandArgs(TRUE)), NULL, TRUE)))\""},
    {".parquet",
     "python3 -c \"import sys, pandas; pandas.read_parquet(sys.argv[1]).to_csv(sys.stdout)\""},
}};

}  // namespace

std::string_view print_command_for(std::string_view name) {
  for (const auto& [ending, command] : print_commands) {
    if (name.ends_with(ending)) return command;
  }
  return {};
}

}  // namespace nexa::verify::compare
