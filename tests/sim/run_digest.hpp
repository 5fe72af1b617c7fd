// Checksums of all that one run of a simulated daemon sends, reports and stores. A change that
// keeps the behaviour keeps them; tests/README.md says how to compare two builds.
#pragma once

#include "base/time.hpp"
#include "durability/event.hpp"
#include "rtps/outbox.hpp"
#include "store/api/commands.hpp"
#include "support/faulty_file_system.hpp"

#include <cstdint>
#include <memory>

namespace durability::test {

class RunDigest {
  public:
    // Null unless DURABILITYD_SIM_DIGEST is set. `files` must outlive the result.
    [[nodiscard]] static std::unique_ptr<RunDigest> if_requested(const FaultyFileSystem& files);

    explicit RunDigest(const FaultyFileSystem& files) : files_(files) {}
    RunDigest(const RunDigest&) = delete;
    RunDigest& operator=(const RunDigest&) = delete;
    ~RunDigest();  // prints the checksums as one line

    void add(const rtps::Transmit& transmit, MonoTime now);
    void add(const Event& event);
    void add(const store::Command& command);

  private:
    const FaultyFileSystem& files_;
    std::uint32_t datagrams_{0};
    std::uint32_t events_{0};
    std::uint32_t records_{0};
};

}  // namespace durability::test
