// How much of each limit is used. The options of the configuration are the list of limits; what
// bounds one thing and not all together has no use.
#include "security/security.hpp"

#include "config/schema.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"
#include "service/report/report.hpp"

#include <algorithm>
#include <array>
#include <variant>

namespace durability::service {
namespace {

std::array<LimitUse, 6> uses_of(const store::StoreUse& use) {
    return {{{"limits.total_samples", use.samples},
             {"limits.total_bytes_disk", use.bytes_disk},
             {"limits.total_bytes_memory", use.bytes_memory},
             {"limits.retired_writers", use.retired_writers},
             {"limits.open_files", use.open_files},
             {"limits.uncommitted_bytes", use.uncommitted_bytes}}};
}

}  // namespace

LimitUses limit_uses(const DomainView& domain) {
    const participant::Participant& ingest = domain.ingest_side;
    const rtps::ReceiveMemory& memory = ingest.receive_memory();
    const auto taken =
        memory.fragments.bytes() + memory.held.used + domain.ingest.recorder().sets().bytes();
    const std::size_t handshakes =
        ingest.security() == nullptr ? 0 : ingest.security()->peers().handshakes();
    return {{{"limits.remote_participants", ingest.spdp().participants().size()},
             {"limits.remote_writers", ingest.sedp().writers().size()},
             {"limits.remote_readers", domain.replay_side.sedp().readers().size()},
             {"limits.served_groups", domain.groups.size()},
             {"limits.matches", domain.replay.deliveries().matches()},
             {"limits.buffers", taken},
             {"limits.coherent_sets", domain.ingest.recorder().sets().in_progress()},
             {"limits.lost_processes", domain.replay.progress().lost_processes()},
             {"limits.type_lookups", ingest.type_lookup().pending()},
             {"limits.handshakes", handshakes}}};
}

std::vector<LimitStatus> limit_status(const DomainSnapshot& domain) {
    const LimitUses own = limit_uses(domain);
    const auto stored = uses_of(domain.store.use);
    const auto highest_stored = uses_of(domain.store.highest_use);
    Config config;
    config.limits = domain.options.config.limits;
    TopicRule rule;
    std::vector<LimitStatus> result;
    for (const config::Option& option : config::options()) {
        if (!option.path.starts_with("limits.")) continue;
        LimitStatus& row = result.emplace_back();
        row.limit = option.path;
        row.allowed = *std::get<std::uint64_t*>(option.slot({&config, &rule}));
        row.refused = domain.limits.refused(option.path);
        for (std::size_t i = 0; i < own.size(); ++i) {
            if (own[i].limit == option.path)
                row.use = {own[i].used, std::max(own[i].used, domain.limits.highest(i))};
        }
        for (std::size_t i = 0; i < stored.size(); ++i) {
            if (stored[i].limit == option.path) row.use = {stored[i].used, highest_stored[i].used};
        }
    }
    return result;
}

}  // namespace durability::service
