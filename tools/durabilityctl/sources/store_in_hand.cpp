#include "durabilityctl/sources/store_in_hand.hpp"

#include "types/value_digest.hpp"

#include "base/clock.hpp"

#include <fmt/format.h>

#include <cerrno>

namespace durability::ctl {

Error explain_lease(Error error, std::string_view command) {
    if (error.code != Errc::in_use) return error;
    error.detail += command == "repair"
                        ? "; stop the daemon before a repair"
                        : fmt::format("; leave out --state-dir to have the daemon {}", command);
    return error;
}

Result<std::unique_ptr<StoreInHand>> StoreInHand::open(store::FileSystem& files,
                                                       const state::DomainFolder& folder,
                                                       const store::Progress& progress) {
    std::unique_ptr<StoreInHand> hand(new StoreInHand);
    std::error_code failed;
    std::string name = std::filesystem::temp_directory_path(failed) / "durabilityctl-XXXXXX";
    if (failed || ::mkdtemp(name.data()) == nullptr)
        return fail(Errc::io, fmt::format("make the folder {}", name), errno);
    hand->scratch_ = name;
    store::StoreOptions options;
    options.disk_directory = folder.path;
    options.memory_directory = name + "/memory";
    options.limits.sample_size = store::largest_sample;
    options.key_finders = state::keys_by_type();
    options.index_floor = store::usual_index_floor;
    options.versions = default_versions;
    options.value_digest = types::value_digest;
    auto store = store::Store::open(files, options, system_now().wall, hand->out_, progress);
    if (!store) return tl::unexpected(store.error());
    hand->store_ = std::move(*store);
    return hand;
}

StoreInHand::~StoreInHand() {
    store_.reset();
    std::error_code ignored;
    if (!scratch_.empty()) std::filesystem::remove_all(scratch_, ignored);
}

bool StoreInHand::sync() {
    auto job = store_->begin_sync(out_);
    if (job.empty()) return false;
    store::Store::run(job);
    store_->end_sync(std::move(job), out_);
    return true;
}

template <class Answer>
const Answer* StoreInHand::answer_to(std::uint64_t ticket) const {
    for (const store::Completion& completion : out_) {
        const auto* answer = std::get_if<Answer>(&completion);
        if (answer != nullptr && answer->ticket == ticket) return answer;
    }
    return nullptr;
}

template <class Answer>
const Answer* StoreInHand::await_answer(std::uint64_t ticket) {
    for (int jobs = 0; answer_to<Answer>(ticket) == nullptr && jobs < 4; ++jobs) {
        while (store_->work_due())
            store_->do_slice(out_);
        sync();
    }
    return answer_to<Answer>(ticket);
}

Result<std::uint64_t> StoreInHand::purge(const store::PurgeSamples& command) {
    store::PurgeSamples asked = command;
    asked.ticket = ++last_ticket_;
    store_->execute(asked, out_);
    const auto* const answer = await_answer<store::SamplesPurged>(asked.ticket);
    if (answer != nullptr) return answer->samples;
    return fail(Errc::unavailable, "purge: writing to the disk failed");
}

Result<TopicHistory> StoreInHand::ask(store::AskVersions request) {
    request.ticket = ++last_ticket_;
    store_->execute(std::move(request), out_);
    const auto* const answer = await_answer<store::VersionsAnswered>(last_ticket_);
    if (answer != nullptr) return answer->result;
    return fail(Errc::unavailable, "writing to the disk failed");
}

Status StoreInHand::compact(GroupHandle group, const std::function<void()>& step) {
    const std::uint64_t ticket = ++last_ticket_;
    store_->execute(store::CompactGroup{ticket, group}, out_);
    const auto* begun = answer_to<store::CompactionBegun>(ticket);
    if (begun != nullptr && !begun->logs) return tl::unexpected(begun->logs.error());
    while (!store_->degraded()) {
        const bool worked = store_->work_due();
        if (worked) store_->do_slice(out_);
        if (!sync() && !worked) return {};
        if (step) step();
    }
    return fail(Errc::unavailable, "compact: writing to the disk failed; nothing is lost");
}

Status StoreInHand::close(std::vector<std::string>& remarks) {
    sync();
    const Status done = store_->close(out_);
    while (store_->index_after_close(out_)) {
    }
    store_.reset();
    state::keep_remarks(out_, remarks);
    return done;
}

}  // namespace durability::ctl
