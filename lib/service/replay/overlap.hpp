// For one reader: the samples that live writers drop while they are discovering it. The daemon
// cannot see which sample a writer sends first, so it sends these as well. Pure.
#pragma once

#include "service/replay/handover.hpp"

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::service {

// What a writer has dropped between two looks at its history.
struct Dropped {
    SequenceNumber known_through{};  // at the first look; later samples were not replayed
    SequenceRange before{};          // its history for the reader at the first look
    SequenceRange after{};           // at the second; an empty one ends at its last sample too
    MonoTime since{};                // no later than the first look
};

class Overlap {
  public:
    // The time in which one writer may not have matched the reader.
    struct Window {
        Guid source;
        MonoTime since{};
        // From `since`, or from the end of a slow discovery, if the two are prompt and if not.
        Duration if_prompt{};
        Duration otherwise{};
        bool is_between_hosts{false};
        bool serves_history{true};  // false: the reader may get no sample from before the match
        bool drops_inside{false};   // see HeldSamples
        SequenceNumber known_through{};
    };

    // Keeps a window that is open for the writer.
    void open(const Guid& writer, const Window& window);
    // `is_promise`: the reader's history is decided on with this answer.
    // `received`: the daemon has the writer's samples up to this number.
    void on_answer(const Guid& writer,
                   SequenceRange held,
                   bool is_promise,
                   SequenceNumber received = max_sequence_number);
    void on_end(const Guid& writer, SequenceNumber first_held);
    // No writer sends the source's samples after that number.
    void add_tail(const Guid& source, SequenceNumber after, MonoTime now);

    // Returns the writers to probe.
    [[nodiscard]] std::vector<Guid> step(const Handover::Evidence& evidence, MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;
    [[nodiscard]] bool is_open() const;
    // The sources whose dropped samples are still to be sent, and the start of their windows.
    [[nodiscard]] std::multimap<Guid, MonoTime> unconfirmed() const;
    [[nodiscard]] bool has_dropped() const { return !dropped_.empty(); }
    // By source.
    [[nodiscard]] std::map<Guid, Dropped> take_dropped() { return std::exchange(dropped_, {}); }

  private:
    enum class Phase : std::uint8_t {
        early,    // prompt answers may end it
        long_,    // they have not
        pausing,  // they have; between hosts, the next answer starts `quiet`
        quiet,    // nothing is resent, unless a lost probe shows that the link is bad
        closing,  // the next answer is the last
    };
    struct Entry {
        Window window;
        SequenceRange promised{};
        Phase phase{Phase::early};
        MonoTime due{};
    };
    // A window whose last answer named samples that the daemon had not received yet.
    struct Ahead {
        Entry entry;
        SequenceRange held;
    };
    // Returns whether to probe the writer.
    [[nodiscard]] static bool advance(Entry& entry,
                                      const Handover::Evidence& evidence,
                                      const Guid& writer,
                                      MonoTime now);
    void catch_up(const Handover::Evidence& evidence, MonoTime now);
    void note(Entry& entry, SequenceRange held);

    std::map<Guid, Entry> entries_;    // by writer
    std::map<Guid, Ahead> ahead_;      // by writer
    std::map<Guid, Dropped> dropped_;  // by source
};

inline constexpr std::string_view resend_after_drop =
    "the writer dropped samples while it was discovering the reader";

}  // namespace durability::service
