// When chosen remote writers have last shown their liveliness (DDS 1.4, 2.2.3.11;
// RTPS 2.5, 8.4.13).
#pragma once

#include "base/time.hpp"
#include "model/guid.hpp"
#include "model/qos.hpp"
#include "wire/message_reader.hpp"
#include "wire/submessage.hpp"

#include <map>
#include <optional>

namespace durability::participant {

class WriterLiveliness {
  public:
    struct Signs {
        MonoTime asserted{};  // by a message that goes to every reader of the writer
        MonoTime renewed{};   // by that, or by one that other readers may not get
    };

    // Without a `kind`, the writer is alive for as long as its participant's lease runs.
    void watch(const Guid& writer, std::optional<LivelinessKind> kind, MonoTime now) {
        writers_.insert_or_assign(writer, Watched{kind, {now, now}});
    }
    void forget(const Guid& writer) { writers_.erase(writer); }
    void on(const wire::Submessage& submessage, const wire::ReceiverState& state, MonoTime now) {
        if (!writers_.empty()) note(submessage, state, now);
    }
    // The writer is watched.
    [[nodiscard]] const Signs& of(const Guid& writer) const { return writers_.at(writer).signs; }

  private:
    struct Watched {
        std::optional<LivelinessKind> kind;
        Signs signs;
    };
    void note(const wire::Submessage& submessage, const wire::ReceiverState& state, MonoTime now);

    std::map<Guid, Watched> writers_;
};

}  // namespace durability::participant
