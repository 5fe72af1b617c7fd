// Preloaded into an unmodified Cyclone DDS program: a TRANSIENT or PERSISTENT writer waits for the
// daemon when it is created, and for storage when it is deleted or the program exits. See `exec` in
// durabilityctl(1).
#include "preload/cyclone.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <list>
#include <mutex>
#include <vector>

#include <unistd.h>

namespace durability::cyclone {
namespace {

constexpr dds_duration_t default_timeout = DDS_SECS(5);

struct DurableWriter {
    std::vector<dds_entity_t> lineage;  // the writer and the entities whose deletion ends it
    std::array<char, 256> topic{};
    bool has_service{false};
    std::mutex mutex;  // guards `service`
    durability_service service{};
};

void complain(const char* subject, const char* text) {
    static_cast<void>(std::fprintf(stderr, "durabilityctl exec: %s: %s\n", subject, text));
}

dds_duration_t configured_timeout() {
    const char* const text = std::getenv("DURABILITY_TIMEOUT");  // NOLINT(concurrency-mt-unsafe)
    if (text == nullptr) return default_timeout;
    char* end = nullptr;
    const long long milliseconds = std::strtoll(text, &end, 10);
    constexpr long long day = 86'400'000;
    if (end != text && std::string_view(end) == "ms" && milliseconds >= 0)
        return DDS_MSECS(std::min(milliseconds, day));
    complain("DURABILITY_TIMEOUT", "expected whole milliseconds, such as 5000ms; using that");
    return default_timeout;
}

class Writers {
  public:
    // Never destroyed, because the destructors of the program's own statics delete writers.
    static Writers& all() {
        static auto* const writers = new Writers;
        return *writers;
    }

    void on_created(dds_entity_t entity) {
        if (entity < 0 || !asks_for_service(entity)) return;
        std::list<DurableWriter> created(1);
        DurableWriter& writer = created.front();
        dds_get_name(dds_get_topic(entity), writer.topic.data(), writer.topic.size() - 1);
        if (durability_service_init(&writer.service, entity) < 0)
            return complain(writer.topic.data(), "only a RELIABLE writer can wait for durabilityd");
        // Without a daemon, a program with many writers must still start.
        const dds_duration_t timeout = has_timed_out_ ? timeout_ / 10 : timeout_;
        writer.has_service = durability_wait_for_service(&writer.service, timeout) == 0;
        if (!writer.has_service) {
            has_timed_out_ = true;
            complain(writer.topic.data(), "no durabilityd stores this topic; samples may be lost");
        }
        for (dds_entity_t one = entity; one > 0; one = dds_get_parent(one))
            writer.lineage.push_back(one);
        follow_discovery(writer);
        std::call_once(exit_handlers_, [] {
            const auto at_exit = [] { all().before_delete(DDS_CYCLONEDDS_HANDLE); };
            static_cast<void>(std::atexit(at_exit));
            static_cast<void>(std::at_quick_exit(at_exit));
        });
        const std::lock_guard lock(mutex_);
        writers_.splice(writers_.end(), created);
    }

    // One timeout covers all writers that end with the entity.
    void before_delete(dds_entity_t entity) {
        // A forked child has the table, but none of the library's threads.
        if (::getpid() != process_) return;
        const dds_time_t deadline = ddsrt_time_monotonic().v + timeout_;
        for (DurableWriter& writer : take(entity)) {
            const std::lock_guard lock(writer.mutex);
            const dds_duration_t left =
                std::max<dds_duration_t>(deadline - ddsrt_time_monotonic().v, 0);
            await_storage(writer, left);
            durability_service_fini(&writer.service);
        }
    }

  private:
    [[nodiscard]] bool asks_for_service(dds_entity_t writer) const {
        dds_qos_t* const qos = dds_create_qos();
        dds_durability_kind_t kind = DDS_DURABILITY_VOLATILE;
        if (dds_get_qos(writer, qos) == 0) dds_qget_durability(qos, &kind);
        dds_delete_qos(qos);
        return kind >= DDS_DURABILITY_TRANSIENT && ::getpid() == process_;
    }

    // Otherwise the announcements of all readers would queue up for as long as the writer lives.
    static void follow_discovery(DurableWriter& writer) {
        dds_listener_t* const listener = dds_create_listener(&writer);
        dds_lset_data_available(listener, [](dds_entity_t /*reader*/, void* argument) {
            auto& followed = *static_cast<DurableWriter*>(argument);
            if (const std::unique_lock lock(followed.mutex, std::try_to_lock); lock)
                durability_detail_review(&followed.service, nullptr);
        });
        dds_lset_subscription_matched(listener, durability_detail_ignore_match);
        dds_lset_liveliness_changed(listener, durability_detail_ignore_liveliness);
        dds_set_listener(writer.service.discovery, listener);
        dds_delete_listener(listener);
    }

    static void await_storage(DurableWriter& writer, dds_duration_t timeout) {
        durability_service* const service = &writer.service;
        durability_detail_review(service, nullptr);
        const bool has_stayed = service->count > 0;
        // A daemon that has come since then stores at least the last samples.
        const bool is_stored = (has_stayed || durability_wait_for_service(service, 0) == 0) &&
                               durability_wait_until_stored(service, timeout) == 0;
        if (writer.has_service && !(has_stayed && is_stored))
            complain(writer.topic.data(), "durabilityd has not confirmed all samples as stored");
    }

    std::list<DurableWriter> take(dds_entity_t entity) {
        std::list<DurableWriter> taken;
        const std::lock_guard lock(mutex_);
        for (auto next = writers_.begin(); next != writers_.end();) {
            const auto writer = next++;
            if (entity == DDS_CYCLONEDDS_HANDLE || std::ranges::count(writer->lineage, entity) > 0)
                taken.splice(taken.end(), writers_, writer);
        }
        return taken;
    }

    const pid_t process_{::getpid()};
    const dds_duration_t timeout_{configured_timeout()};
    std::atomic<bool> has_timed_out_{false};
    std::once_flag exit_handlers_;
    std::mutex mutex_;  // guards `writers_`; Cyclone DDS is never called under it
    std::list<DurableWriter> writers_;
};

// False: the library lacks a function, and calls only pass through.
bool is_usable() {
    static const bool has_all = [] {
        const char* const missing = resolve();
        if (missing != nullptr) complain(missing, "this Cyclone DDS lacks it, so no writer waits");
        return missing == nullptr;
    }();
    return has_all;
}

}  // namespace
}  // namespace durability::cyclone

dds_entity_t dds_create_writer(dds_entity_t participant_or_publisher,
                               dds_entity_t topic,
                               const dds_qos_t* qos,
                               const dds_listener_t* listener) {
    namespace cyclone = durability::cyclone;
    const bool waits = cyclone::is_usable();
    if (cyclone::dds_create_writer == nullptr) return DDS_RETCODE_UNSUPPORTED;
    const dds_entity_t writer =
        cyclone::dds_create_writer(participant_or_publisher, topic, qos, listener);
    if (waits) cyclone::Writers::all().on_created(writer);
    return writer;
}

dds_return_t dds_delete(dds_entity_t entity) {
    namespace cyclone = durability::cyclone;
    if (cyclone::is_usable()) cyclone::Writers::all().before_delete(entity);
    return cyclone::dds_delete == nullptr ? DDS_RETCODE_UNSUPPORTED : cyclone::dds_delete(entity);
}
