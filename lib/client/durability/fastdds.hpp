// For Fast DDS 2 and 3 programs in C++11: wait until durabilityd has stored a writer's samples, and
// drop duplicates in a reader. Nothing to link. See durabilityd-client(7).
#pragma once

#include <fastdds/dds/domain/DomainParticipant.hpp>
#include <fastdds/dds/domain/DomainParticipantListener.hpp>
#include <fastdds/dds/publisher/DataWriter.hpp>
#include <fastdds/dds/publisher/Publisher.hpp>
#include <fastdds/dds/subscriber/SampleInfo.hpp>

#include "durability/client_common.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <mutex>
#include <set>
#include <stdexcept>
#include <thread>
#include <vector>

namespace durability {
namespace fastdds {

namespace fast_dds = eprosima::fastdds::dds;
#if FASTDDS_VERSION_MAJOR >= 3
namespace fast_rtps = eprosima::fastdds::rtps;
#else
namespace fast_rtps = eprosima::fastrtps::rtps;
#endif

namespace detail {

using Id = std::array<uint8_t, 16>;

inline Id id_of(const fast_rtps::InstanceHandle_t& handle) {
    Id id{};
    for (size_t i = 0; i < id.size(); ++i)
        id[i] = handle.value[i];
    return id;
}

inline uint64_t hash_of(const fast_rtps::InstanceHandle_t& handle, uint64_t seed = 0) {
    return durability_hash(seed, id_of(handle).data(), sizeof(Id));
}

// A class in version 2 and an integer in version 3.
template <class ReturnCode>
bool is_ok(const ReturnCode& code) {
    return code == ReturnCode{};
}

}  // namespace detail

enum class Wait {
    ok,
    timeout,
    interrupted,  // the daemon went away or rejected a sample: wait for the service, write again
    bad_writer,   // null, BEST_EFFORT, VOLATILE, or with DisablePositiveACKs
};

// The daemon as the writers of one participant see it. Fast DDS before 3.2 shows matched readers
// only to listeners, so pass it to create_participant(), with mask(). It must outlive the
// participant. A listener of yours that takes one of its callbacks must pass that on. Thread-safe.
class Service : public fast_dds::DomainParticipantListener {
  public:
    static fast_dds::StatusMask mask() { return fast_dds::StatusMask::publication_matched(); }

    // Call it before writing. `timeout`: no daemon stores this writer's samples.
    // Empty USER_DATA gets DURABILITY_WRITER_MARK.
    Wait wait_for_service(fast_dds::DataWriter* writer, std::chrono::duration<double> timeout) {
        if (!is_usable(writer)) return Wait::bad_writer;
        if (writer->get_qos().user_data().empty()) {
            const char* const mark = DURABILITY_WRITER_MARK;
            fast_dds::DataWriterQos qos = writer->get_qos();
            qos.user_data().data_vec(std::vector<unsigned char>(mark, mark + strlen(mark)));
            writer->set_qos(qos);
        }
        const auto start = std::chrono::steady_clock::now();
        while (!begin(detail::id_of(writer->guid()))) {
            if (std::chrono::steady_clock::now() - start >= timeout) return Wait::timeout;
            std::this_thread::sleep_for(std::chrono::milliseconds(5));
        }
        return Wait::ok;
    }

    // `ok`: all that was written since the last wait_for_service() is stored.
    // `timeout`: not known yet; the call may be repeated.
    Wait wait_until_stored(fast_dds::DataWriter* writer, std::chrono::duration<double> timeout) {
        if (!is_usable(writer)) return Wait::bad_writer;
        const auto start = std::chrono::steady_clock::now();
        while (!storing_readers(*writer).empty()) {
            const auto code = writer->wait_for_acknowledgments({0, 10000000});
            const auto waited = std::chrono::steady_clock::now() - start;
            if (detail::is_ok(code))
                return is_still_stored(*writer, waited) ? Wait::ok : Wait::interrupted;
            if (waited >= timeout) return Wait::timeout;
        }
        return Wait::interrupted;
    }

    // Frees a few bytes before a writer is deleted, for programs that keep creating writers.
    void forget(const fast_dds::DataWriter* writer) {
        const std::lock_guard<std::mutex> lock(mutex_);
        for (auto& reader : readers_)
            reader.second.writers.erase(detail::id_of(writer->guid()));
    }

    void on_publication_matched(fast_dds::DataWriter* writer,
                                const fast_dds::PublicationMatchedStatus& status) override {
        const detail::Id id = detail::id_of(writer->guid());
        const std::lock_guard<std::mutex> lock(mutex_);
        const auto reader = readers_.find(detail::id_of(status.last_subscription_handle));
        if (reader == readers_.end()) return;
        reader->second.writers[id] = false;
        if (status.current_count_change < 0) reader->second.writers.erase(id);
    }

#if FASTDDS_VERSION_MAJOR >= 3
    void on_data_reader_discovery(fast_dds::DomainParticipant* /*participant*/,
                                  fast_rtps::ReaderDiscoveryStatus status,
                                  const fast_dds::SubscriptionBuiltinTopicData& data,
                                  bool& /*should_be_ignored*/) override {
        on_reader(status, data.guid, data.user_data.data_vec());
    }
#else
    using fast_dds::DomainParticipantListener::on_subscriber_discovery;
    void on_subscriber_discovery(fast_dds::DomainParticipant* /*participant*/,
                                 fast_rtps::ReaderDiscoveryInfo&& news) override {
        on_reader(news.status, news.info.guid(), news.info.m_qos.m_userData.data_vec());
    }
#endif

  private:
    struct Reader {
        std::vector<uint8_t> user_data;
        // The matched writers. True: it has stored their samples since wait_for_service().
        std::map<detail::Id, bool> writers;

        bool stores(const detail::Id& writer) const {
            return durability_reader_stores(user_data.data(), user_data.size(), writer.data());
        }
    };

    static bool is_usable(const fast_dds::DataWriter* writer) {
        if (writer == nullptr) return false;
        const fast_dds::DataWriterQos& qos = writer->get_qos();
        return qos.reliability().kind == fast_dds::RELIABLE_RELIABILITY_QOS &&
               qos.durability().kind != fast_dds::VOLATILE_DURABILITY_QOS &&
               !qos.reliable_writer_qos().disable_positive_acks.enabled;
    }

    template <class Status>
    void on_reader(Status status,
                   const fast_rtps::GUID_t& guid,
                   const std::vector<uint8_t>& user_data) {
        const std::lock_guard<std::mutex> lock(mutex_);
        if (status != Status::DISCOVERED_READER && status != Status::CHANGED_QOS_READER) {
            readers_.erase(detail::id_of(guid));
            return;
        }
        Reader& reader = readers_[detail::id_of(guid)];
        reader.user_data = user_data;
        for (auto& writer : reader.writers)
            writer.second = writer.second && reader.stores(writer.first);
    }

    bool begin(const detail::Id& writer) {
        const std::lock_guard<std::mutex> lock(mutex_);
        bool is_found = false;
        for (auto& reader : readers_) {
            const auto match = reader.second.writers.find(writer);
            if (match != reader.second.writers.end() && reader.second.stores(writer))
                is_found = match->second = true;
        }
        return is_found;
    }

    std::set<detail::Id> storing_readers(const fast_dds::DataWriter& writer) {
        const detail::Id id = detail::id_of(writer.guid());
        std::set<detail::Id> found;
        const std::lock_guard<std::mutex> lock(mutex_);
        for (const auto& reader : readers_) {
            const auto match = reader.second.writers.find(id);
            if (match != reader.second.writers.end() && match->second) found.insert(reader.first);
        }
        return found;
    }

    // When a reader goes away, wait_for_acknowledgments() succeeds just before the listener is
    // called. Versions that cannot list the matches get time for that call: more after a long wait,
    // which a dead daemon causes.
    bool is_still_stored(const fast_dds::DataWriter& writer, std::chrono::duration<double> waited) {
        std::vector<fast_rtps::InstanceHandle_t> matched;
        if (!detail::is_ok(writer.get_matched_subscriptions(matched))) {
            const double seconds = std::min(std::max(waited.count(), 0.02), 0.5);
            std::this_thread::sleep_for(std::chrono::duration<double>(seconds));
            return !storing_readers(writer).empty();
        }
        const std::set<detail::Id> storing = storing_readers(writer);
        return std::any_of(
            matched.begin(), matched.end(), [&](const fast_rtps::InstanceHandle_t& one) {
                return storing.count(detail::id_of(one)) != 0;
            });
    }

    std::mutex mutex_;
    std::map<detail::Id, Reader> readers_;
};

// For one reader. Not thread-safe.
class Filter {
  public:
    // Remembers the last `capacity` samples that pass, in 104 bytes each.
    explicit Filter(size_t capacity) {
        if (capacity == 0 || !durability_filter_init(&filter_, capacity))
            throw std::length_error("the capacity of a duplicate filter is 0 or too large");
    }
    Filter(const Filter&) = delete;
    Filter& operator=(const Filter&) = delete;
    ~Filter() { durability_filter_fini(&filter_); }

    // Call it once for each sample, also those without data, in the order in which they are taken.
    durability_verdict check(const fast_dds::SampleInfo& info) {
        return judge(info, origin_of(info));
    }

    // `tag` is a number from the data that tells samples of one instance and timestamp apart. It
    // takes the place of the original writer.
    durability_verdict check(const fast_dds::SampleInfo& info, uint64_t tag) {
        return judge(info, info.valid_data ? tag : 0);
    }

  private:
    static uint64_t origin_of(const fast_dds::SampleInfo& info) {
#if FASTDDS_VERSION_MAJOR * 100 + FASTDDS_VERSION_MINOR >= 304
        const auto& first = info.original_writer_info;
        if (first.original_writer_guid() != fast_rtps::GUID_t::unknown())
            return detail::hash_of(first.original_writer_guid(),
                                   first.sequence_number().to64long());
        const auto& own = info.sample_identity;
        return detail::hash_of(own.writer_guid(), own.sequence_number().to64long());
#else
        static_cast<void>(info);
        return 0;
#endif
    }

    durability_verdict judge(const fast_dds::SampleInfo& info, uint64_t tag) {
        const durability_sample sample = {
            detail::hash_of(info.instance_handle),
            info.source_timestamp.to_ns(),
            tag,
            detail::hash_of(info.publication_handle),
            info.valid_data,
            info.instance_state == fast_dds::NOT_ALIVE_DISPOSED_INSTANCE_STATE};
        return durability_filter_judge(&filter_, &sample);
    }

    durability_filter filter_{};
};

}  // namespace fastdds
}  // namespace durability
