// durabilityctl dump TOPIC
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/sources/stored_topic.hpp"

#include "base/bytes.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

namespace durability::ctl {
namespace {

bool is_wanted(const SampleMeta& sample, const Arguments& arguments) {
    if (arguments.writer && sample.id.writer != *arguments.writer) return false;
    if (arguments.instance && (!sample.key || sample.key->hash != *arguments.instance))
        return false;
    if (!arguments.related_writer) return true;
    if (!sample.related || sample.related->id.writer != *arguments.related_writer) return false;
    return !arguments.related_number || sample.related->id.number == *arguments.related_number;
}

}  // namespace

Outcome run_dump(const Arguments& arguments) {
    const StoreDirectories directories = store_directories(arguments);
    const std::string& topic = arguments.words.front();
    std::uint64_t seen = 0;
    std::uint64_t shown = 0;
    const auto stored =
        for_each_group(directories, arguments.domain, topic, [&](const StoredGroup& group) {
            group.store.for_each_sample(group.status.handle, [&](const store::ReadSample& sample) {
                ++seen;
                if (!is_wanted(sample.meta, arguments)) return true;
                ++shown;
                const std::string payload =
                    arguments.payload ? fmt::format(R"(,"payload":"{}")", to_hex(sample.payload))
                                      : "";
                print(fmt::format("{{{}{}}}\n", sample_members(group, sample), payload));
                return true;
            });
        });
    if (!stored) return tl::unexpected(stored.error());
    if (!stored->is_found) {
        return fail(Errc::not_found,
                    fmt::format("dump {}: the store in {} has no such topic",
                                quote_if_needed(topic),
                                directories.disk));
    }
    // Nothing on stdout is what a program reads; a person wants to know why.
    if (shown == 0 && seen > 0) {
        print_error(fmt::format(
            "dump {}: none of {} samples matches the options", quote_if_needed(topic), seen));
    }
    return stored->is_damaged ? exit_status(Errc::corrupt) : 0;
}

}  // namespace durability::ctl
