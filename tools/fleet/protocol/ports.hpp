// All that the protocol uses of the outside. Every call blocks until it has its answer.
#pragma once

#include "fleet/protocol/head.hpp"
#include "fleet/protocol/ledger.hpp"

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "durability/event.hpp"
#include "model/backup.hpp"
#include "model/transfer.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::fleet {

// The stream, which keeps the last message of each subject. After an error that is not listed here,
// a write may or may not take effect.
class Stream {
  public:
    struct Message {
        Buffer bytes;
        std::uint64_t sequence{0};
        WallTime time{};  // by the server's clock
    };

    virtual ~Stream() = default;

    // Any replica may answer, so the message can be outdated.
    virtual Result<std::optional<Message>> read(const std::string& subject) = 0;
    // Returns the message's sequence number. `expected` is that of the subject's last message, or 0
    // for none. Errors: in_use (another number was found), resource_limit (the stream is full).
    virtual Result<std::uint64_t> write(const std::string& subject,
                                        ByteView bytes,
                                        std::optional<std::uint64_t> expected) = 0;
    // The sequence number of a part, or 0, from the leader and without the transfer of its bytes.
    // Nothing if the server does not say.
    virtual Result<std::optional<std::uint64_t>> sequence_of(const std::string& subject) = 0;
    // Whether the server itself still answered at the last error, as in a cluster without a quorum.
    // Otherwise the connection is lost.
    [[nodiscard]] virtual bool is_server_alive() const = 0;
};

// The local daemon. A topic's state is an MCAP file; no bytes stand for no samples.
class Daemon {
  public:
    struct State {
        Buffer file;  // equal for equal revisions
        Revision revision{};
        bool is_protected{false};
        bool is_confined{false};  // to this host
        Provenance provenance{};
        Writers writers{};  // at most most_writers: those with the newest samples
    };

    virtual ~Daemon() = default;

    virtual Result<Feed> feed() = 0;
    virtual Result<State> get(const std::string& topic) = 0;
    // All samples of that version, whoever wrote them.
    virtual Result<State> get_version(const std::string& topic, std::uint64_t number) = 0;
    // `file` is untrusted.
    virtual Result<PutOutcome> put(const std::string& topic,
                                   ByteView file,
                                   const PutOptions& options) = 0;
    // After put() has answered `refusal`, of the kind kept_local: puts the topic's LivePart if that
    // has the newest values of `file`. Otherwise it changes nothing, and returns `refusal`.
    virtual Result<PutOutcome> put_live_part(const std::string& topic,
                                             ByteView file,
                                             const PutOptions& options,
                                             const PutOutcome& refusal) = 0;
    // For the daemon's status. A report that fails is replaced by the next one.
    virtual void report_backup(const BackupReport& report) = 0;
};

struct LinkEvent {
    std::string_view name;
    Severity severity{Severity::info};
    std::vector<std::pair<std::string_view, std::string>> fields{};
};

class Reporter {
  public:
    virtual ~Reporter() = default;

    virtual void report(const LinkEvent& event) = 0;
};

class Host : public Reporter {
  public:
    // Returns when the ledger would survive a power cut.
    virtual Status save(const Ledger& ledger) = 0;
    virtual std::uint64_t random() = 0;
};

}  // namespace durability::fleet
