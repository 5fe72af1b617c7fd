// Who wants to know what is in a value is told in the order of declaration: a stream, so that a
// large value needs no memory.
#pragma once

#include <cstdint>
#include <string_view>
#include <variant>

namespace durability::types {

// Nothing stands for an optional member without a value; a text is UTF-8 and valid during the call.
using Scalar =
    std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double, std::string_view>;

class ValueSink {
  public:
    ValueSink() = default;
    ValueSink(const ValueSink&) = delete;
    ValueSink& operator=(const ValueSink&) = delete;
    virtual ~ValueSink() = default;

    // A structure, union, bitset or map: each member is named, and one value follows.
    virtual void begin_members() = 0;
    virtual void member(std::string_view name) = 0;
    virtual void end_members() = 0;
    // A sequence, array or bitmask.
    virtual void begin_elements() = 0;
    virtual void end_elements() = 0;
    virtual void scalar(const Scalar& value) = 0;
    // Asked before each number of a list. True: the sink does not need the `count` that are left.
    virtual bool skips_numbers(std::size_t /*count*/) { return false; }
    // Asked before each element of a list. True: the sink needs nothing more.
    [[nodiscard]] virtual bool is_full() const { return false; }
};

}  // namespace durability::types
