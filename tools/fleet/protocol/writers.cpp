#include "fleet/protocol/writers.hpp"

#include "base/invariant.hpp"

#include <algorithm>

namespace durability::fleet {
namespace {

const WriterMark* find_writer(const Writers& writers, const std::string& id) {
    const auto found = std::ranges::find(writers, id, &WriterMark::id);
    return found == writers.end() ? nullptr : &*found;
}

bool has_values(const Writers& writers, const std::string& values) {
    return std::ranges::find(writers, values, &WriterMark::values) != writers.end();
}

// Writers without samples go first, the oldest of them first.
void limit_writers(Writers& writers) {
    for (auto writer = writers.begin(); writers.size() > most_writers && writer != writers.end();)
        writer = writer->values.empty() ? writers.erase(writer) : std::next(writer);
}

}  // namespace

Succession follow_writers(Writers known, const Writers& present) {
    invariant(present.size() <= most_writers, "a state names a bounded number of writers");
    const bool is_any_new = has_new_source(known, present);
    bool is_takeover = known.empty();
    bool has_later_writer = is_any_new;
    for (auto writer = known.rbegin(); writer != known.rend(); ++writer) {
        const bool has_lost = !writer->values.empty() && !has_values(present, writer->values);
        if (has_lost && has_later_writer) {
            is_takeover = is_takeover || is_any_new || !writer->was_replaced;
            writer->was_replaced = true;
        }
        const WriterMark* now = find_writer(present, writer->id);
        has_later_writer = has_later_writer || now != nullptr;
        writer->values = now == nullptr ? "" : now->values;
    }
    for (const WriterMark& writer : present) {
        if (find_writer(known, writer.id) == nullptr) known.push_back(writer);
    }
    limit_writers(known);
    return {is_takeover, std::move(known)};
}

bool has_new_source(const Writers& known, const Writers& present) {
    return std::ranges::any_of(present, [&known](const WriterMark& writer) {
        return find_writer(known, writer.id) == nullptr && !has_values(known, writer.values);
    });
}

}  // namespace durability::fleet
