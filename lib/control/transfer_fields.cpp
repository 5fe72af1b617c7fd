// The JSON of the replies to `feed`, `get`, `commit` and the commands about versions. Most members
// are required, because clients act on them: a topic that a feed does not list counts as deleted.
#include "control/shared_fields.hpp"

namespace durability::control {
namespace {

// `complaint` is the error for a string that is no revision.
auto revision_or(const char* complaint) {
    return [complaint](const Visitor& v, Revision& revision) {
        v.parsed(revision, to_string(revision), parse_revision, complaint);
    };
}

}  // namespace

static void fields(const Visitor& v, FeedTopic& topic) {
    v.name("topic", topic.topic);
    v.required("revision", topic.revision, revision_or("no revision"));
    v.required("bytes", topic.payload_bytes, or_default);
    v.assume(topic.storage, StorageKind::memory);  // an unknown kind does not count as durable
    v.required("storage", topic.storage, enum_up_to<StorageKind::memory>);
    v.required("damaged", topic.is_damaged);
    v.required("protected", topic.is_protected);
    v.required("local_writer", topic.has_local_writer);
}

static void fields(const Visitor& v, FeedPin& pin) {
    v.name("topic", pin.topic);
    v.required("number", pin.number, or_default);
    v.required("id", pin.id);
    v.optional("stood_ns", pin.stood);
}

void fields(const Visitor& v, Feed& feed) {
    v.required("domain", feed.domain, or_default);
    v.required("store", feed.store);
    v.required("state", feed.state);
    v.required("topics", feed.topics, [](const Visitor& member, std::vector<FeedTopic>& topics) {
        member.check(member.json().is_array(), "no topics");
        member.list(topics);
    });
    v.required("pins", feed.pins.pinned);
    v.required("unpinned", feed.pins.unpinned);
}

void fields(const Visitor& v, PieceHeader& header) {
    v.required("bytes", header.bytes, or_default);
    v.check(header.bytes <= largest_description, "too many bytes");
    v.required("more", header.more);
}

static void fields(const Visitor& v, PutOutcome::Kind& kind) {
    v.check(enum_up_to<PutOutcome::Kind::kept_local>(v, kind), "no outcome");
}

void fields(const Visitor& v, PutOutcome& outcome) {
    v.required("outcome", outcome.kind);
    v.required("revision", outcome.revision, revision_or("no outcome"));
    v.required("publishers", outcome.publishers);
    v.optional("withheld", outcome.withheld);
}

static void fields(const Visitor& v, WallTime& time) {
    Duration since_epoch = time.time_since_epoch();
    fields(v, since_epoch);
    time = WallTime{since_epoch};
}

void fields(const Visitor& v, TopicVersion& version) {
    v.required("number", version.number, or_default);
    v.required("written_ns", version.written, or_default);
    v.required("sources", version.sources);
    v.required("samples", version.samples, or_default);
    v.required("bytes", version.payload_bytes, or_default);
    v.required("pinned", version.is_pinned);
    v.required("current", version.is_current);
    v.required("damaged", version.is_damaged);
    v.optional("in_memory", version.is_in_memory);
    v.optional("crashed", version.is_of_crash);
    v.optional("stood_ns", version.stood);
    if (v.is_reading() && version.stood && version.stood->count() < 0) version.stood.reset();
    if (version.extent) {
        v.output("width_m", version.extent->width);
        v.output("height_m", version.extent->height);
    }
}

static void fields(const Visitor& v, TopicHistory& history) {
    v.required("domain", history.domain, or_default);
    v.name("topic", history.topic);
    v.required("stored", history.is_stored);
    v.required("current", history.current);
    v.required("versions", history.versions);
    v.optional("changed", history.changed);
}

void fields(const Visitor& v, Histories& histories) {
    v.required("histories", histories.domains);
}

}  // namespace durability::control
