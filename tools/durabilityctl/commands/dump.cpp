// durabilityctl dump TOPIC
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/formats/sample_json.hpp"
#include "durabilityctl/sources/topic_sources.hpp"

#include "base/bytes.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>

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

// In pieces, because the text has twice the size of the sample.
void print_payload(ByteView payload) {
    constexpr std::size_t piece = 64U << 10U;
    print(R"(,"payload":")");
    for (std::size_t at = 0; at < payload.size(); at += piece)
        print(to_hex(payload.subspan(at, std::min(piece, payload.size() - at))));
    print("\"");
}

}  // namespace

Outcome run_dump(const Arguments& arguments) {
    const std::string& topic = arguments.words.front();
    const auto sources = find_topic(arguments, topic, WithoutDaemon::read_store);
    if (!sources) return tl::unexpected(sources.error());
    if (sources->domains.empty()) {
        return fail(
            Errc::not_found,
            fmt::format("dump {}: {} has no such topic", quote_if_needed(topic), sources->place));
    }
    if (auto checked = check_version(*sources, arguments.kept_version); !checked)
        return tl::unexpected(checked.error());
    std::uint64_t seen = 0;
    std::uint64_t shown = 0;
    for (const TopicSource& domain : sources->domains) {
        const auto show = [&](const state::VisitedSample& one) {
            ++seen;
            if (!is_wanted(one.sample.meta, arguments)) return true;
            ++shown;
            print("{" + sample_members(domain.history.domain, one));
            if (arguments.payload) print_payload(one.sample.payload);
            print("}\n");
            return true;
        };
        if (auto walked =
                state::for_each_sample({*domain.source, topic, arguments.kept_version}, show);
            !walked)
            return tl::unexpected(walked.error());
    }
    // Nothing on stdout is what a program reads; a person wants to know why.
    if (shown == 0 && seen > 0) {
        print_error(fmt::format(
            "dump {}: none of {} samples matches the options", quote_if_needed(topic), seen));
    }
    return sources->is_damaged ? exit_status(Errc::corrupt) : 0;
}

}  // namespace durability::ctl
