#include "model/pins.hpp"

#include "base/byte_strings.hpp"
#include "base/md5.hpp"

namespace durability {

std::string pin_id(std::string_view topic, std::string_view values) {
    return to_hex(md5(bytes_of(std::string(values).append(topic))));
}

}  // namespace durability
