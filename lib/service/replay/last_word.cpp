#include "service/replay/last_word.hpp"

#include "service/core/newer_live.hpp"

namespace durability::service {

void LastWord::note(std::uint64_t instance, const Guid& writer, const Value& value) {
    if (instance == 0 || values_.size() >= NewerLive::most_instances) return;
    Value& known = values_[{instance, writer}];
    if (known.writer != Value::Writer::overriding) known = value;
}

void LastWord::note_live(std::uint64_t instance, const Guid& writer) {
    note(instance, writer, {{}, Value::Writer::overriding});
}

bool LastWord::outdates(std::uint64_t instance,
                        const Guid& writer,
                        Arrival arrival,
                        const WriteOrder& order) const {
    for (auto at = values_.lower_bound({instance, Guid{}});
         at != values_.end() && at->first.first == instance;
         ++at) {
        const Value& value = at->second;
        if (at->first.second == writer) continue;
        if (value.writer == Value::Writer::overriding) return true;
        if (value.writer == Value::Writer::live && value.order.may_be_newer_than(order))
            return true;
        if (value.replayed_as < arrival && value.order.is_newer_than(order)) return true;
    }
    return false;
}

}  // namespace durability::service
