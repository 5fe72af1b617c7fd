// Where the bytes of an MCAP file come from and go to. file_stream.hpp has the forms for files.
#pragma once

#include "base/bytes.hpp"
#include "durability/error.hpp"

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>

namespace durability::exchange {

class Source {
  public:
    virtual ~Source() = default;

    [[nodiscard]] virtual std::uint64_t size() const = 0;
    // Fills all of `out`. The range must lie within size().
    virtual Status read(std::uint64_t offset, std::span<std::uint8_t> out) = 0;
};

class Sink {
  public:
    virtual ~Sink() = default;

    virtual Status write(ByteView bytes) = 0;
    // Replaces bytes that were written.
    virtual Status overwrite(std::uint64_t offset, ByteView bytes) = 0;
};

// The bytes must outlive the source.
class MemorySource final : public Source {
  public:
    explicit MemorySource(ByteView bytes) : bytes_(bytes) {}

    [[nodiscard]] std::uint64_t size() const override { return bytes_.size(); }
    Status read(std::uint64_t offset, std::span<std::uint8_t> out) override {
        std::ranges::copy(bytes_.subspan(offset, out.size()), out.begin());
        return {};
    }

  private:
    ByteView bytes_;
};

class MemorySink final : public Sink {
  public:
    Status write(ByteView bytes) override {
        bytes_.insert(bytes_.end(), bytes.begin(), bytes.end());
        return {};
    }
    Status overwrite(std::uint64_t offset, ByteView bytes) override {
        std::ranges::copy(bytes, std::span(bytes_).subspan(offset, bytes.size()).begin());
        return {};
    }
    [[nodiscard]] Buffer take() { return std::exchange(bytes_, {}); }

  private:
    Buffer bytes_;
};

}  // namespace durability::exchange
