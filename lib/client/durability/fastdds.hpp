// For Fast DDS 2 and 3 programs in C++11: wait until durabilityd has stored a writer's samples or
// has sent a reader its history, and drop duplicates. Nothing to link. See durabilityd-client(7).
#pragma once

#include <fastdds/dds/domain/DomainParticipant.hpp>
#include <fastdds/dds/domain/DomainParticipantListener.hpp>
#include <fastdds/dds/publisher/DataWriter.hpp>
#include <fastdds/dds/publisher/Publisher.hpp>
#include <fastdds/dds/subscriber/DataReader.hpp>
#include <fastdds/dds/subscriber/SampleInfo.hpp>
#include <fastdds/dds/subscriber/qos/DataReaderQos.hpp>

#include "durability/client_common.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <mutex>
#include <set>
#include <stdexcept>
#include <string>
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

using Seconds = std::chrono::duration<double>;
using Clock = std::chrono::steady_clock;

inline int64_t wall_time() {
    return std::chrono::system_clock::now().time_since_epoch() / std::chrono::nanoseconds(1);
}

inline bool has_same_prefix(const Id& one, const Id& other) {
    return std::equal(one.begin(), one.begin() + 12, other.begin());
}

template <class Qos>
bool is_durable(const Qos& qos) {
    return qos.reliability().kind == fast_dds::RELIABLE_RELIABILITY_QOS &&
           qos.durability().kind != fast_dds::VOLATILE_DURABILITY_QOS;
}

// The vendor's defaults allow 10 instances. Limits that the application has chosen stay.
inline void lift_default_limits(fast_dds::ResourceLimitsQosPolicy& limits) {
    const fast_dds::ResourceLimitsQosPolicy vendors;
    if (limits.max_samples == vendors.max_samples &&
        limits.max_instances == vendors.max_instances &&
        limits.max_samples_per_instance == vendors.max_samples_per_instance)
        limits.max_samples = limits.max_instances = limits.max_samples_per_instance = 0;
}

// See durability_detail_put_question().
template <class Qos>
uint64_t put_question(Qos& qos,
                      const char* mark,
                      unsigned step,
                      const durability_detail_report* report) {
    std::vector<char> text(qos.user_data().begin(), qos.user_data().end());
    size_t size = text.size();
    text.resize(size + DURABILITY_DETAIL_QUESTION_SIZE);
    const uint64_t question =
        durability_detail_put_question(text.data(), &size, mark, step, report);
    qos.user_data().data_vec(std::vector<unsigned char>(text.data(), text.data() + size));
    return question;
}

}  // namespace detail

enum class Wait {
    ok,
    timeout,
    interrupted,  // the daemon went away or rejected a sample: wait for the service, write again
    bad_writer,   // null, BEST_EFFORT, VOLATILE, or with DisablePositiveACKs
};

enum class History {
    ok,           // the reader has all that was stored at the call, which may be nothing
    timeout,      // not known; another call asks again
    unsupported,  // never returned
    unavailable,  // the daemon cannot serve this reader; see `durabilityctl explain`
    bad_reader,   // null, BEST_EFFORT, VOLATILE, or EXCLUSIVE with depth 1
    rejected,     // the reader's RESOURCE_LIMITS have rejected a sample; see reader_qos()
};

// The daemons as the endpoints of one participant see them. Fast DDS before 3.2 shows matched
// readers only to listeners, so pass it to create_participant(), with mask(). It must outlive the
// participant. A listener of yours that takes one of its callbacks must pass that on. Thread-safe.
class Service : public fast_dds::DomainParticipantListener {
  public:
    static fast_dds::StatusMask mask() { return fast_dds::StatusMask::publication_matched(); }

    // For create_datawriter(): `qos` with a heartbeat period of 50 ms. By default readers
    // acknowledge only after 3 s, so the daemon resends them the samples of a writer that exits
    // sooner. With KEEP_LAST, the writer also takes any number of instances.
    static fast_dds::DataWriterQos writer_qos(fast_dds::DataWriterQos qos = {}) {
        if (qos.history().kind == fast_dds::KEEP_LAST_HISTORY_QOS)
            detail::lift_default_limits(qos.resource_limits());
#if FASTDDS_VERSION_MAJOR >= 3
        qos.reliable_writer_qos().times.heartbeat_period = {0, 50000000};
#else
        qos.reliable_writer_qos().times.heartbeatPeriod = {0, 50000000};
#endif
        return qos;
    }

    // For create_datareader(): `qos`, made RELIABLE and durable, with room for any history. Its
    // depth is at least 2, because with 1 a resend can erase an unread sample.
    static fast_dds::DataReaderQos reader_qos(fast_dds::DataReaderQos qos = {}) {
        qos.reliability().kind = fast_dds::RELIABLE_RELIABILITY_QOS;
        if (qos.durability().kind == fast_dds::VOLATILE_DURABILITY_QOS)
            qos.durability().kind = fast_dds::TRANSIENT_LOCAL_DURABILITY_QOS;
        qos.history().depth = std::max<int32_t>(qos.history().depth, 2);
        detail::lift_default_limits(qos.resource_limits());
        return qos;
    }

    // Call it before writing. `timeout`: no daemon stores this writer's samples.
    // Empty USER_DATA gets DURABILITY_WRITER_MARK, and the header's questions follow that mark.
    Wait wait_for_service(fast_dds::DataWriter* writer, std::chrono::duration<double> timeout) {
        if (!is_usable(writer)) return Wait::bad_writer;
        ask(*writer, 0);
        const auto start = detail::Clock::now();
        while (!begin(detail::id_of(writer->guid()))) {
            if (detail::Clock::now() - start >= timeout) return Wait::timeout;
            std::this_thread::sleep_for(std::chrono::milliseconds(5));
        }
        return Wait::ok;
    }

    // `ok`: all that was written since the last wait_for_service() is stored, by so many daemons.
    // `timeout`: not known yet; the call may be repeated.
    Wait wait_until_stored(fast_dds::DataWriter* writer,
                           std::chrono::duration<double> timeout,
                           size_t daemons = 1) {
        if (!is_usable(writer)) return Wait::bad_writer;
        const auto start = detail::Clock::now();
        const int64_t called = detail::wall_time();
        const detail::Id id = detail::id_of(writer->guid());
        const detail::Seconds grace = std::min<detail::Seconds>(
            timeout / 2,
            std::chrono::milliseconds(report_of(id).count > 0 ? +DURABILITY_DETAIL_FIRST_GRACE_MS
                                                              : +DURABILITY_DETAIL_GRACE_MS));
        Evidence evidence;
        for (bool has_asked = false;;) {
            const detail::Seconds waited = detail::Clock::now() - start;
            const bool was_acknowledged = evidence.is_acknowledged;
            await_readers(*writer, waited, evidence);
            const Tally tally = count_daemons(id, evidence, waited);
            if (tally.storing == 0) return Wait::interrupted;
            if (tally.present + tally.late >= std::max<size_t>(daemons, 1)) break;
            if (waited >= std::max(timeout, evidence.trusted_from)) return Wait::timeout;
            if (evidence.is_acknowledged != was_acknowledged || (!has_asked && waited >= grace)) {
                durability_detail_report report{};
                report.is_acknowledged = evidence.is_acknowledged;
                evidence.question = ask(*writer, 1, &report);
                has_asked = true;
            }
        }
        if (evidence.is_acknowledged) report_delivery(*writer, called);
        const std::lock_guard<std::mutex> lock(mutex_);
        first_writes_[id] = 0;
        return Wait::ok;
    }

    // Adds DURABILITY_READER_MARK and a question to the reader's USER_DATA, so the reader needs a
    // Filter.
    History wait_for_history(fast_dds::DataReader* reader, std::chrono::duration<double> timeout) {
        const auto start = detail::Clock::now();
        const uint64_t question = reader == nullptr ? 0 : ask(*reader);
        if (question == 0) return History::bad_reader;
        for (;;) {
            std::this_thread::sleep_for(std::chrono::milliseconds(2));
            const auto waited = detail::Clock::now() - start;
            const auto answer = best_answer(detail::id_of(reader->guid()), question);
            if (answer == DURABILITY_DETAIL_COMPLETE)
                return may_lack_instances(*reader) ? History::rejected : History::ok;
            if (answer != DURABILITY_DETAIL_NO_ANSWER) return History::unavailable;
            if (waited >= timeout)
                return has_rejected(*reader) ? History::rejected : History::timeout;
        }
    }

    // Frees a few bytes before a writer is deleted, for programs that keep creating writers.
    void forget(const fast_dds::DataWriter* writer) {
        const std::lock_guard<std::mutex> lock(mutex_);
        first_writes_.erase(detail::id_of(writer->guid()));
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
    void on_data_writer_discovery(fast_dds::DomainParticipant* /*participant*/,
                                  fast_rtps::WriterDiscoveryStatus status,
                                  const fast_dds::PublicationBuiltinTopicData& data,
                                  bool& /*should_be_ignored*/) override {
        on_writer(status, data.guid, data.user_data.data_vec());
    }
#else
    using fast_dds::DomainParticipantListener::on_subscriber_discovery;
    void on_subscriber_discovery(fast_dds::DomainParticipant* /*participant*/,
                                 fast_rtps::ReaderDiscoveryInfo&& news) override {
        on_reader(news.status, news.info.guid(), news.info.m_qos.m_userData.data_vec());
    }
    using fast_dds::DomainParticipantListener::on_publisher_discovery;
    void on_publisher_discovery(fast_dds::DomainParticipant* /*participant*/,
                                fast_rtps::WriterDiscoveryInfo&& news) override {
        on_writer(news.status, news.info.guid(), news.info.m_qos.m_userData.data_vec());
    }
#endif

  private:
    struct Reader {
        std::vector<uint8_t> user_data;
        // The matched writers. True: since wait_for_service(), without a change of stores().
        std::map<detail::Id, bool> writers;

        bool stores(const detail::Id& writer) const {
            return durability_reader_stores(user_data.data(), user_data.size(), writer.data());
        }
    };

    // What one wait knows of the writer's samples.
    struct Evidence {
        uint64_t question = 0;
        bool is_acknowledged = false;     // by all readers, or they have gone
        std::set<detail::Id> matched;     // afterwards, where Fast DDS can tell
        detail::Seconds trusted_from{0};  // otherwise: when the listener has heard of a lost reader
    };

    // Numbers of daemons.
    struct Tally {
        size_t storing = 0;  // since wait_for_service()
        size_t present = 0;  // of these, those that have the samples
        size_t late = 0;     // others that have them all
    };

    bool is_usable(const fast_dds::DataWriter* writer) {
        const std::lock_guard<std::mutex> lock(qos_mutex_);
        return writer != nullptr && detail::is_durable(writer->get_qos()) &&
               !writer->get_qos().reliable_writer_qos().disable_positive_acks.enabled;
    }

    static bool has_rejected(fast_dds::DataReader& reader) {
        fast_dds::SampleRejectedStatus status;
        return detail::is_ok(reader.get_sample_rejected_status(status)) && status.total_count > 0;
    }

    // Fast DDS acknowledges a sample that it rejects at max_instances, and requests any other
    // again.
    bool may_lack_instances(fast_dds::DataReader& reader) {
        const std::lock_guard<std::mutex> lock(qos_mutex_);
        constexpr uint8_t reader_with_key = 0x07;
        return detail::id_of(reader.guid()).back() == reader_with_key &&
               reader.get_qos().resource_limits().max_instances > 0 && has_rejected(reader);
    }

    // Both return the number of the question. 0: it could not be asked.
    uint64_t ask(fast_dds::DataWriter& writer,
                 unsigned step,
                 const durability_detail_report* report = nullptr) {
        const std::lock_guard<std::mutex> lock(qos_mutex_);
        const auto& data = writer.get_qos().user_data().data_vec();
        if (!durability_detail_may_ask(data.data(), data.size()) ||
            (step == 0 && durability_detail_contains(data.data(), data.size(), "durabilityd.ask=")))
            return 0;
        fast_dds::DataWriterQos qos = writer.get_qos();
        // The daemon must know that a report hides no evicted sample. The other mark is set by
        // then.
        const bool is_log = report != nullptr && report->count > 0 &&
                            qos.history().kind == fast_dds::KEEP_ALL_HISTORY_QOS;
        const char* const mark = is_log ? "durabilityd=keep_all;" : DURABILITY_WRITER_MARK;
        const uint64_t question = detail::put_question(qos, mark, step, report);
        return detail::is_ok(writer.set_qos(qos)) ? question : 0;
    }

    uint64_t ask(fast_dds::DataReader& reader) {
        const std::lock_guard<std::mutex> lock(qos_mutex_);
        fast_dds::DataReaderQos qos = reader.get_qos();
        // Fast DDS would evict the owner's unread value for the daemon's copy, and then reject
        // that.
        if (qos.ownership().kind == fast_dds::EXCLUSIVE_OWNERSHIP_QOS &&
            qos.history().kind == fast_dds::KEEP_LAST_HISTORY_QOS && qos.history().depth == 1)
            return 0;
        const uint64_t question = detail::put_question(qos, DURABILITY_READER_MARK, 1, nullptr);
        return detail::is_durable(qos) && detail::is_ok(reader.set_qos(qos)) ? question : 0;
    }

    template <class Status>
    void on_reader(Status status,
                   const fast_rtps::GUID_t& guid,
                   const std::vector<uint8_t>& user_data) {
        const detail::Id id = detail::id_of(guid);
        const std::lock_guard<std::mutex> lock(mutex_);
        if (status != Status::DISCOVERED_READER && status != Status::CHANGED_QOS_READER) {
            readers_.erase(id);
            answers_.erase(id);
            return;
        }
        if (durability_detail_contains(
                user_data.data(), user_data.size(), "durabilityd.answers=")) {
            answers_[id] = user_data;
            return;
        }
        Reader& reader = readers_[id];
        for (auto& writer : reader.writers) {
            const bool stores =
                durability_reader_stores(user_data.data(), user_data.size(), writer.first.data());
            writer.second = writer.second && stores == reader.stores(writer.first);
        }
        reader.user_data = user_data;
    }

    // Behind a discovery server, a writer carries the answers to readers.
    template <class Status>
    void on_writer(Status status,
                   const fast_rtps::GUID_t& guid,
                   const std::vector<uint8_t>& user_data) {
        const std::lock_guard<std::mutex> lock(mutex_);
        answers_.erase(detail::id_of(guid));
        if ((status == Status::DISCOVERED_WRITER || status == Status::CHANGED_QOS_WRITER) &&
            durability_detail_contains(user_data.data(), user_data.size(), "durabilityd.answers="))
            answers_[detail::id_of(guid)] = user_data;
    }

    bool begin(const detail::Id& writer) {
        const std::lock_guard<std::mutex> lock(mutex_);
        bool is_found = false;
        for (auto& reader : readers_) {
            const auto match = reader.second.writers.find(writer);
            if (match == reader.second.writers.end()) continue;
            match->second = true;
            is_found = is_found || reader.second.stores(writer);
        }
        int64_t& first_write = first_writes_.emplace(writer, 1).first->second;
        if (first_write != 0) first_write = detail::wall_time();
        return is_found;
    }

    // The applications' readers that were matched before the first write, until that is stored.
    durability_detail_report report_of(const detail::Id& writer) {
        const std::lock_guard<std::mutex> lock(mutex_);
        durability_detail_report report{};
        if (first_writes_.count(writer) != 0) report.from = first_writes_.at(writer);
        for (const auto& reader : readers_) {
            if (report.from == 0 || report.count == DURABILITY_DETAIL_REPORTED) break;
            const auto match = reader.second.writers.find(writer);
            if (match != reader.second.writers.end() && match->second &&
                !reader.second.stores(writer))
                std::copy(reader.first.begin(), reader.first.end(), report.readers[report.count++]);
        }
        return report;
    }

    // Spares the readers that have acknowledged everything a resend. The writer may be deleted
    // next, which would withdraw a report that is still on its way.
    void report_delivery(fast_dds::DataWriter& writer, int64_t until) {
        const detail::Id id = detail::id_of(writer.guid());
        durability_detail_report report = report_of(id);
        report.until = until;
        report.is_acknowledged = true;
        const uint64_t question = report.count > 0 ? ask(writer, 1, &report) : 0;
        for (int waits = 0; question != 0 && waits < DURABILITY_DETAIL_GRACE_MS &&
                            best_answer(id, question) == DURABILITY_DETAIL_NO_ANSWER;
             ++waits)
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }

    // When a reader goes away, wait_for_acknowledgments() succeeds just before the listener is
    // called. Versions that cannot list the matches need the daemon's answer. A writer that cannot
    // ask allows time for that call: more after a long wait, which a dead daemon causes.
    static void await_readers(fast_dds::DataWriter& writer,
                              detail::Seconds waited,
                              Evidence& evidence) {
        if (evidence.is_acknowledged)
            return std::this_thread::sleep_for(std::chrono::milliseconds(1));
        evidence.is_acknowledged = detail::is_ok(writer.wait_for_acknowledgments({0, 2000000}));
        if (!evidence.is_acknowledged) return;
        std::vector<fast_rtps::InstanceHandle_t> matched;
        if (!detail::is_ok(writer.get_matched_subscriptions(matched)))
            evidence.trusted_from =
                waited + detail::Seconds(std::min(std::max(waited.count(), 0.02), 0.5));
        for (const auto& reader : matched)
            evidence.matched.insert(detail::id_of(reader));
    }

    Tally count_daemons(const detail::Id& writer,
                        const Evidence& evidence,
                        detail::Seconds waited) {
        const std::lock_guard<std::mutex> lock(mutex_);
        Tally tally;
        for (const auto& text : answers_) {
            if (answer_in(text.second, writer, evidence.question) == DURABILITY_DETAIL_COMPLETE)
                ++tally.late;
        }
        detail::Id counted{};
        for (const auto& reader : readers_) {
            const auto match = reader.second.writers.find(writer);
            if (match == reader.second.writers.end() || !match->second ||
                !reader.second.stores(writer) || detail::has_same_prefix(counted, reader.first))
                continue;
            counted = reader.first;
            ++tally.storing;
            const auto answer = answer_of(reader.first, writer, evidence.question);
            const bool is_trusted = evidence.question == 0 && evidence.trusted_from.count() > 0 &&
                                    waited >= evidence.trusted_from;
            if (answer >= DURABILITY_DETAIL_PARTIAL || is_trusted ||
                evidence.matched.count(reader.first) != 0)
                ++tally.present;
            if (answer == DURABILITY_DETAIL_COMPLETE) --tally.late;
        }
        return tally;
    }

    // What the daemon of that reader has told the writer.
    durability_detail_answer answer_of(const detail::Id& reader,
                                       const detail::Id& writer,
                                       uint64_t question) const {
        durability_detail_answer answer = DURABILITY_DETAIL_NO_ANSWER;
        for (const auto& text : answers_) {
            if (durability_detail_is_from(text.second.data(), text.second.size(), reader.data()))
                answer = std::max(answer, answer_in(text.second, writer, question));
        }
        return answer;
    }

    static durability_detail_answer answer_in(const std::vector<uint8_t>& text,
                                              const detail::Id& endpoint,
                                              uint64_t question) {
        return durability_detail_answer_in(text.data(), text.size(), endpoint.data(), question);
    }

    durability_detail_answer best_answer(const detail::Id& endpoint, uint64_t question) {
        const std::lock_guard<std::mutex> lock(mutex_);
        durability_detail_answer best = DURABILITY_DETAIL_NO_ANSWER;
        for (const auto& text : answers_)
            best = std::max(best, answer_in(text.second, endpoint, question));
        return best;
    }

    std::mutex qos_mutex_;  // Fast DDS calls the listener within set_qos()
    std::mutex mutex_;
    std::map<detail::Id, Reader> readers_;
    std::map<detail::Id, std::vector<uint8_t>> answers_;  // by the daemon's endpoint
    // By writer: when it may have begun to write. 0: its first samples are stored.
    std::map<detail::Id, int64_t> first_writes_;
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
        const bool is_daemon =
            durability_detail_is_daemon(detail::id_of(info.publication_handle).data());
        return durability_detail_judge(&filter_, &sample, {!is_daemon, detail::wall_time()});
    }

    durability_filter filter_{};
};

}  // namespace fastdds
}  // namespace durability
