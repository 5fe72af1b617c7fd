// Puts the fragments of large samples together, within bounds of number, size and time.
// Knows nothing of order between samples and sends nothing; one for all readers of a participant,
// not thread-safe.
//
// Memory is reserved when the first fragment of a sample arrives, but touched only as fragments do:
// a datagram that merely claims a large sample costs address space that counts against the bound.
#pragma once

#include "base/time.hpp"
#include "model/guid.hpp"
#include "rtps/received_sample.hpp"
#include "wire/submessage.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace durability::rtps {

struct FragmentLimits {
    std::size_t sample_size{16U << 20U};
    std::uint32_t fragments_per_sample{65'536};
    std::size_t assemblies{256};
    std::size_t assemblies_per_writer{16};
    // Of all assemblies, reserved whole. A writer takes no more of it than it leaves to others.
    std::size_t bytes{256U << 20U};
    // An assembly that nothing came of for this long makes room for others when room is needed.
    Duration timeout{std::chrono::seconds{10}};
    // Fragments that are of another size than the sample they are said to be of: an assembly that
    // rests on one message begins anew with them, since either may be forged; one that more
    // messages agree on does so after such a silence only.
    Duration restart_after{std::chrono::milliseconds{100}};
    // An assembly that rests on one message, and that nothing came of for so long, may be of a
    // sample that never had fragments.
    Duration doubt_after{std::chrono::milliseconds{500}};
};

enum class FragmentVerdict : std::uint8_t {
    stored,     // new, the sample is still incomplete
    completed,  // the sample is in FragmentResult::sample
    duplicate,  // nothing new in it
    mismatch,   // another fragment or sample size than the assembly under way, or too few octets
    too_large,  // beyond limits.sample_size, fragments_per_sample or bytes: never to be assembled,
                // if it is true
    no_room,    // no assembly to be had now
};

struct FragmentResult {
    FragmentVerdict verdict{FragmentVerdict::stored};
    // All fragments last asked for are there and others are missing: ask again now.
    bool asked_arrived{false};
    // Owned; source timestamp and inline QoS are those of fragment 1 (fact sheet 6.4).
    std::optional<ReceivedSample> sample;
};

// A writer as one of our readers receives it.
struct FragmentSource {
    EntityId reader;
    Guid writer;
    friend auto operator<=>(const FragmentSource&, const FragmentSource&) = default;
};

class FragmentBuffer {
  public:
    explicit FragmentBuffer(const FragmentLimits& limits) : limits_(limits) {}

    // Adds the fragments of one DATA_FRAG (RTPS 2.5, 8.3.8.3). A refused one changes nothing.
    FragmentResult add(const FragmentSource& source,
                       const wire::DataFrag& fragment,
                       Timestamp timestamp,
                       MonoTime now);

    [[nodiscard]] bool contains(const FragmentSource& source, SequenceNumber number) const;
    // The writer does send that sample in fragments: some are here, and not for long.
    [[nodiscard]] bool is_arriving(const FragmentSource& source,
                                   SequenceNumber number,
                                   MonoTime now) const;
    // What to ask for of sample `number`: up to 256 missing fragments from the first missing one
    // on, none beyond `through`. Nothing while what was asked for before may be on its way: until
    // no fragment has come for `repeat_after`, or for longer where they come slowly. Remembers what
    // it answered.
    [[nodiscard]] std::optional<wire::FragmentNumberSet> ask(const FragmentSource& source,
                                                             SequenceNumber number,
                                                             FragmentNumber through,
                                                             Duration repeat_after,
                                                             MonoTime now);

    // Forgets assemblies: those up to `number`, all of the source, all of a reader of ours.
    void erase_through(const FragmentSource& source, SequenceNumber number);
    void erase(const FragmentSource& source);
    void erase(EntityId reader);

    [[nodiscard]] std::size_t assemblies() const { return assemblies_.size(); }
    [[nodiscard]] std::size_t bytes() const { return bytes_; }
    // Fragments whose sample had no room, since the start.
    [[nodiscard]] std::uint64_t refused() const { return refused_; }

  private:
    struct Key {
        FragmentSource source;
        SequenceNumber number;
        friend auto operator<=>(const Key&, const Key&) = default;
    };
    struct Assembly {
        std::uint32_t sample_size{0};
        std::uint16_t fragment_size{0};
        std::uint32_t total{0};          // fragments of the sample
        std::uint32_t received{0};       // how many of them are there
        std::uint32_t first_missing{1};  // all below are there
        std::uint32_t asked_through{0};
        bool is_confirmed{false};  // more than one message had something new of it
        std::vector<bool> present;
        Buffer bytes;  // grows up to sample_size, for which it has the capacity
        Buffer inline_qos;
        std::endian order{std::endian::little};
        Timestamp timestamp{};
        bool key{false};
        MonoTime last_came{};
        MonoTime asked_at{};
        Duration pace{};  // the time between the last fragments
    };
    using Assemblies = std::map<Key, Assembly>;

    [[nodiscard]] FragmentVerdict check(const wire::DataFrag& fragment) const;
    // In the place of one of the same number; null when there is no room.
    Assembly* begin(const Key& key, const wire::DataFrag& fragment, MonoTime now);
    // How much is taken, by one source or by all.
    struct Taken {
        std::size_t assemblies{0};
        std::size_t bytes{0};
    };
    [[nodiscard]] Taken taken_by(const FragmentSource& source) const;
    [[nodiscard]] bool fits(std::size_t size, const Taken& own, const Taken& all) const;
    // All that has to go goes, or nothing.
    [[nodiscard]] bool make_room(const Key& key, std::size_t size, MonoTime now);
    Assemblies::iterator remove(Assemblies::iterator at);
    static bool store(Assembly& assembly, const wire::DataFrag& fragment);
    static ReceivedSample finish(const Key& key, Assembly& assembly);

    FragmentLimits limits_;
    Assemblies assemblies_;
    std::size_t bytes_{0};
    std::uint64_t refused_{0};
};

}  // namespace durability::rtps
