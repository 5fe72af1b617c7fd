#include "store/operations/pin_imports.hpp"

#include <set>
#include <tuple>
#include <utility>

namespace durability::store {
namespace {

tl::unexpected<Error> not_as_described() {
    return fail(Errc::invalid_argument,
                "the samples do not have the count and size of the description");
}

std::vector<std::string> imported_sources(const TopicDescription& description) {
    constexpr std::size_t most_names = 100;
    constexpr std::size_t longest_name = 256;
    std::set<std::string> names;
    for (const ContentWriter& writer : description.writers) {
        names.insert(writer.node.empty() ? "backup" : writer.node.substr(0, longest_name));
        if (names.size() == most_names) break;
    }
    return {names.begin(), names.end()};
}

}  // namespace

void PinImports::begin(BeginPut command) {
    reporter_.advance_to(command.now);
    // Another store's arrival number would make the version pass for a state of this one.
    command.description.revision.newest = 0;
    Import& pin =
        imports_.try_emplace(command.id, std::move(command.description), options_).first->second;
    if (command.stood >= Duration{}) pin.summary.lifetime = *command.stood;
    pin.outcome = command.dry_run ? Status(fail(Errc::invalid_argument, "mode pin has no dry run"))
                                  : create_file(pin);
}

Status PinImports::create_file(Import& pin) {
    // Far above any real content, and sums of such numbers do not overflow.
    constexpr std::uint64_t greatest = std::uint64_t{1} << 48U;
    const TopicDescription& description = pin.description;
    if (description.revision.samples == 0 || description.revision.samples > greatest ||
        description.payload_bytes > greatest)
        return fail(Errc::invalid_argument,
                    "the description has no valid count and size of samples");
    const Date now = clock_.date_of(reporter_.now());
    pin.summary.saved_in = now.arrival;
    pin.summary.saved = now.wall;
    pin.summary.sources = imported_sources(description);
    pin.version = &versions_.plan(description, true);
    auto file = saver_.create_file(*pin.version, pin.summary, description);
    if (!file) return tl::unexpected(file.error());
    pin.file = *std::move(file);
    return {};
}

void PinImports::add(const PutSamples& command, Out& out) {
    Import& pin = imports_.at(command.id);
    const Status done = pin.outcome ? take_piece(pin, command.piece) : pin.outcome;
    out.push_back(PutAnswered{command.ticket, done.map([] { return PutResult{}; })});
    if (!done) abort(command.id);
}

Status PinImports::take_piece(Import& pin, ByteView piece) {
    pin.decoder.feed(piece);
    for (;;) {
        const auto sample = pin.decoder.next();
        if (!sample) return tl::unexpected(sample.error());
        if (*sample == nullptr) break;
        ++pin.samples;
        pin.payload_bytes += (*sample)->payload.size();
        pin.values.add(pin.description, **sample);
    }
    pin.unwritten.insert(pin.unwritten.end(), piece.begin(), piece.end());
    if (pin.file.size() + pin.unwritten.size() > pin.version->file_size) return not_as_described();
    return pin.unwritten.size() < smallest_version_piece ? Status{} : write_piece(pin);
}

Status PinImports::write_piece(Import& pin) {
    return pin.unwritten.empty() ? Status{} : pin.file.add(std::exchange(pin.unwritten, {}));
}

// The front is written again, at its old size, because only now is the summary known.
Status PinImports::end_file(Import& pin) {
    if (!pin.decoder.is_between_samples() || pin.samples != pin.description.revision.samples ||
        pin.payload_bytes != pin.description.payload_bytes)
        return not_as_described();
    pin.summary.written = pin.values.last_received();
    pin.summary.digest = pin.values.digest();
    Status done = write_piece(pin);
    if (done) done = pin.file.replace_front(encode_version_front(pin.summary, pin.description));
    return done ? pin.file.end(pin.description.revision) : done;
}

void PinImports::commit(const CommitPut& command, Out& out) {
    Import& pin = imports_.at(command.id);
    const Status done = pin.outcome ? end_file(pin) : pin.outcome;
    const Revision revision = state_of_topic(*this, pin.description.topic).revision;
    if (!done || versions_.has_intact_pin(pin.description.topic, pin.summary.digest)) {
        const auto same = [&] { return PutResult{PutOutcome::Kind::same, revision}; };
        out.push_back(PutAnswered{command.ticket, done.map(same)});
        return abort(command.id);
    }
    const auto on_saved = [this, ticket = command.ticket, version = pin.version, revision](
                              const Result<std::uint64_t>& number, Out& to) {
        if (!number) return to.push_back(PutAnswered{ticket, tl::unexpected(number.error())});
        unpins_.note_change(*version, to);
        to.push_back(PutAnswered{ticket, PutResult{PutOutcome::Kind::stored, revision}});
    };
    saver_.save_written(*pin.version, pin.summary, pin.file, on_saved);
    imports_.erase(command.id);
}

void PinImports::abort(std::uint64_t id) {
    const StoredVersion* const version = imports_.at(id).version;
    imports_.erase(id);
    if (version != nullptr) std::ignore = versions_.remove(*version);
}

void PinImports::abort_all() {
    while (!imports_.empty())
        abort(imports_.begin()->first);
}

}  // namespace durability::store
