#include "verify/compare/content/hdf5_census.hpp"

#include <hdf5.h>

#include <string_view>

#include "formats/results/handle.hpp"
#include "formats/results/table.hpp"

namespace nexa::verify::compare {
namespace {

struct Census {
  std::set<std::string> parts;
  std::string path;  ///< of the object whose attributes are listed

  void add_if_unusual(const formats::hdf5::Handle& type, const std::string& part) {
    const H5T_class_t kind = H5Tget_class(type.get());
    const bool is_number =
        (kind == H5T_INTEGER || kind == H5T_FLOAT) && H5Tget_size(type.get()) <= 8;
    if (!is_number && kind != H5T_STRING) parts.insert(part);
  }

  void add_attribute(hid_t object, const char* name) {
    const std::string_view text = name;
    if (text == "DIMENSION_LIST" || text == "REFERENCE_LIST") return;  // of netCDF itself
    const formats::hdf5::Handle attribute(H5Aopen(object, name, H5P_DEFAULT));
    add_if_unusual(formats::hdf5::Handle(H5Aget_type(attribute.get())), path + '@' + name);
  }

  void add_object(hid_t file, const std::string& name) {
    path = name;
    const formats::hdf5::Handle object(H5Oopen(file, path.c_str(), H5P_DEFAULT));
    if (H5Iget_type(object.get()) == H5I_DATASET) {
      add_if_unusual(formats::hdf5::Handle(H5Dget_type(object.get())), path);
    }
    const auto add = [](hid_t owner, const char* attribute, const H5A_info_t*, void* census) {
      static_cast<Census*>(census)->add_attribute(owner, attribute);
      return herr_t{0};
    };
    H5Aiterate2(object.get(), H5_INDEX_NAME, H5_ITER_NATIVE, nullptr, add, this);
  }
};

}  // namespace

std::set<std::string> parts_of_unusual_type(const ResultFile& file) {
  formats::hdf5::prepare_library();
  const formats::hdf5::Handle opened(
      H5Fopen(descriptor_path(file).c_str(), H5F_ACC_RDONLY, H5P_DEFAULT));
  Census census;
  if (!opened.is_valid()) return census.parts;
  census.add_object(opened.get(), "/");
  const auto add = [](hid_t root, const char* name, const H5L_info_t* link, void* into) {
    if (link->type == H5L_TYPE_HARD) {
      static_cast<Census*>(into)->add_object(root, '/' + std::string(name));
    }
    return herr_t{0};
  };
  H5Lvisit(opened.get(), H5_INDEX_NAME, H5_ITER_NATIVE, add, &census);
  return census.parts;
}

}  // namespace nexa::verify::compare
