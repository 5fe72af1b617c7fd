// A table that short-lived programs edit and read, beside a set of daemons and a visiting one. The
// model of the table is a map, and shares no code with the daemon.
#pragma once

#include "sim/world.hpp"

#include <map>
#include <string>

namespace durability::test {

class TableWorld : public World {
  public:
    // By key, the number of the edit that has written the row.
    using Rows = std::map<int, int>;
    struct Reading {
        bool has_succeeded{false};
        Rows rows;  // at the answer, or else when the reader gave up
    };
    static constexpr const char* topic = "Jobs";

    // The daemons from 0 on are the members. Two further hosts follow: the visitor's, and one
    // without a daemon.
    TableWorld(std::uint64_t seed, std::size_t members);

    [[nodiscard]] std::size_t visitor() const { return set_size; }
    [[nodiscard]] std::size_t workstation() const { return set_size + 1; }
    // Returns when the running members have stored the changes, and the program has exited.
    void edit(const std::vector<int>& written, const std::vector<int>& deleted = {});
    [[nodiscard]] Reading read(Duration timeout = 15s);
    void purge(std::size_t which);
    // As `durabilityctl sync` on that member. False: it has timed out.
    [[nodiscard]] bool sync(std::size_t which);
    // The rows that are alive in that daemon's store.
    [[nodiscard]] Rows stored(std::size_t which);
    [[nodiscard]] std::size_t samples(std::size_t which);
    // All that needs attention there.
    [[nodiscard]] std::string concerns(std::size_t which);

    Rows truth;
    VendorId vendor{vendor::eclipse};  // of the next program
    std::size_t host{0};               // likewise
    std::set<std::size_t> deaf;        // daemons that do not hear the next writer
    DurabilityKind durability{DurabilityKind::persistent};

  private:
    struct Change {
        int number{0};
        int key{0};
        bool is_deletion{false};
    };
    [[nodiscard]] EndpointChoice choice(std::string user_data) const;
    [[nodiscard]] Rows rows_of(const std::vector<SampleId>& received) const;

    std::map<SampleId, Change> changes_;
};

}  // namespace durability::test
