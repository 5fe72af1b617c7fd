#include "service/core/coherent_sets.hpp"

#include "base/invariant.hpp"

#include <utility>

namespace durability::service {
namespace {

constexpr std::string_view no_beginning = "the beginning of the set was lost";
constexpr std::string_view lost_member = "a sample of the set was lost";
constexpr std::string_view unusable = "a sample of the set cannot be stored";

// What a member costs beside its payload.
std::uint64_t cost(const SetMember& member) {
    return member.payload.size() + sizeof(SetMember);
}

}  // namespace

std::optional<SetName> set_name(const std::optional<SequenceNumber>& of_writer,
                                const std::optional<SequenceNumber>& of_publisher) {
    if (of_writer) {
        if (of_writer->value < 1) return std::nullopt;
        return SetName{*of_writer, false};
    }
    if (of_publisher && of_publisher->value >= 1) return SetName{*of_publisher, true};
    return std::nullopt;
}

CoherentSets::Step CoherentSets::on_sample(WriterSets& writer,
                                           SequenceNumber number,
                                           const std::optional<SetName>& name) {
    Step step;
    const bool follows = number == next(writer.previous_);
    writer.previous_ = number;
    if (writer.name_) {
        // What is missing may have been of it, also when this sample is not.
        if (!follows) drop(writer, lost_member);
        if (name != writer.name_) step.ended = finish(writer);
    }
    if (!name) return step;
    if (!writer.name_) {
        writer.name_ = name;
        writer.set_.first = number;
        // The publisher's numbers do not tell which of the writer's samples comes first; the one
        // before does.
        const bool is_first = name->of_publisher ? follows : name->value == number;
        if (!is_first) drop(writer, no_beginning);
    }
    ++writer.set_.samples;
    writer.set_.last = number;
    step.fate = writer.is_held() ? Fate::held : Fate::dropped;
    return step;
}

bool CoherentSets::hold(WriterSets& writer, SetMember member, const SetLimits& limits) {
    const std::uint64_t size = cost(member);
    std::string_view reason;
    const bool is_first = writer.set_.members.empty();
    if (is_first && sets_ >= limits.sets) reason = "limits.coherent_sets";
    if (size > limits.set_bytes || writer.bytes_ > limits.set_bytes - size)
        reason = "limits.buffers: the set is too large";
    if (size > limits.bytes || bytes_ > limits.bytes - size) reason = "limits.buffers";
    if (!reason.empty()) {
        drop(writer, reason);
        return false;
    }
    member.payload.make_owned();
    if (is_first) ++sets_;
    writer.bytes_ += size;
    bytes_ += size;
    writer.set_.members.push_back(std::move(member));
    return true;
}

void CoherentSets::on_missing(WriterSets& writer) {
    drop(writer, lost_member);
}

void CoherentSets::on_unusable(WriterSets& writer, SequenceNumber number) {
    writer.previous_ = number;
    if (!writer.name_) return;
    ++writer.set_.samples;
    writer.set_.last = number;
    drop(writer, unusable);
}

std::optional<EndedSet> CoherentSets::end(WriterSets& writer, std::string_view reason) {
    if (!writer.name_) return std::nullopt;
    drop(writer, reason);
    return finish(writer);
}

// It is not whole: what is held of it goes now, what comes of it later is passed over.
void CoherentSets::drop(WriterSets& writer, std::string_view reason) {
    if (!writer.is_held()) return;
    writer.set_.reason = reason;
    release_budget(writer);
    writer.set_.members = std::vector<SetMember>{};
}

void CoherentSets::release_budget(WriterSets& writer) {
    if (!writer.set_.members.empty()) --sets_;
    bytes_ -= std::exchange(writer.bytes_, 0);
    invariant(sets_ > 0 || bytes_ == 0, "only sets that hold samples take memory");
}

EndedSet CoherentSets::finish(WriterSets& writer) {
    release_budget(writer);
    writer.name_.reset();
    return std::exchange(writer.set_, {});
}

}  // namespace durability::service
