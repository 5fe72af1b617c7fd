// durabilityctl history TOPIC
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/map_extents.hpp"
#include "durabilityctl/sources/topic_sources.hpp"
#include "durabilityctl/views/history_view.hpp"

#include "base/text.hpp"
#include "control/protocol.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::ctl {

Outcome run_history(const Arguments& arguments) {
    const auto sources = find_typed_topic(arguments);
    if (!sources) return tl::unexpected(sources.error());
    Histories all;
    for (const TopicSource& domain : sources->domains)
        add_map_extents(*domain.source, all.domains.emplace_back(domain.history));
    if (arguments.json) {
        print(control::encode_data(all) + "\n");
        return 0;
    }
    for (const TopicHistory& history : all.domains) {
        if (all.domains.size() > 1) print(fmt::format("Domain {}:\n", history.domain));
        print(history_text(history, screen_width));
        if (std::ranges::any_of(history.versions, &TopicVersion::is_in_memory))
            print_text(fmt::format("To keep the topic and its versions on disk: {}\n",
                                   command_for("keep", history.topic)));
        if (!history.versions.empty()) continue;
        print_text(
            "No version yet. A map, or a KEEP_LAST topic on disk, gets one when another source "
            "replaces its content.\n");
    }
    return 0;
}

}  // namespace durability::ctl
