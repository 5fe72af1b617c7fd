// The mark in the USER_DATA of ingest readers, by which an application knows that an
// acknowledgement means "stored" (durabilityd-client(7)). The daemon also acknowledges samples that
// it does not keep, so that it blocks no writer. The mark names such a writer as an exception, and
// the acknowledgement waits until the writer's process knows that. No I/O.
#pragma once

#include "discovery/sedp.hpp"
#include "service/core/context.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace durability::service {

class StorageMarks {
  public:
    StorageMarks(const Context& context, const discovery::Sedp& sedp)
        : context_(context), sedp_(sedp) {}

    // The writer was admitted or refused, or its rule may have changed. `group` is null if refused.
    void review(const discovery::EndpointData& writer, const ServedGroup* group, MonoTime now);
    // A sample of the writer will be acknowledged, although it is not stored.
    void on_discarded(const Guid& writer, MonoTime now);
    void forget(const Guid& writer);

    // The reader's USER_DATA with its present mark, if any.
    [[nodiscard]] Buffer user_data_of(const discovery::EndpointData& reader) const;
    // The topics whose marks may have changed since the last call.
    [[nodiscard]] std::set<std::string> take_changed(MonoTime now);

    [[nodiscard]] bool is_exception(const Guid& writer) const {
        return exceptions_.contains(writer);
    }
    [[nodiscard]] bool delays(const Guid& writer) const { return delays_.contains(writer); }
    // Returns the writers whose delay has ended. `is_informed`: its process has the present marks.
    using IsInformed = std::function<bool(const discovery::EndpointData& writer)>;
    std::vector<const discovery::EndpointData*> release(const IsInformed& is_informed,
                                                        MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct Exception {
        std::string topic;
        bool is_permanent{false};  // otherwise until its entry in `expiries_`
    };
    Exception& add(const discovery::EndpointData& writer, MonoTime now);
    [[nodiscard]] bool has_kept_group(const std::string& topic) const;

    const Context& context_;
    const discovery::Sedp& sedp_;
    std::map<Guid, Exception> exceptions_;
    std::map<Guid, MonoTime> expiries_;
    std::map<Guid, MonoTime> delays_;  // until when acknowledgements wait
    std::set<std::string> changed_;
};

}  // namespace durability::service
