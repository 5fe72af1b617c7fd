#include "durabilityctl/sources/state_source.hpp"

#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/sources/store_at_rest.hpp"

#include "control/transfer_client.hpp"
#include "store/fs/posix_file_system.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace durability::ctl {
namespace {

class DaemonState final : public StateSource {
  public:
    DaemonState(std::string socket, DomainStatus status)
        : address_{std::move(socket), status.domain}, status_(std::move(status)) {}

    [[nodiscard]] const DomainStatus& status() const override { return status_; }
    [[nodiscard]] bool is_damaged() const override { return false; }
    [[nodiscard]] Result<std::unique_ptr<ContentSource>> content(
        const std::string& topic) override {
        return control::get(address_, topic);
    }

  private:
    control::DaemonAddress address_;
    DomainStatus status_;
};

class StoredState final : public StateSource {
  public:
    Status read(const Arguments& arguments) {
        const auto folders = domain_folders(files_, store_directory(arguments), arguments.domain);
        if (!folders) return tl::unexpected(folders.error());
        if (const auto domain = only_domain(domains_in(*folders)); !domain)
            return tl::unexpected(domain.error());
        auto store = StoreAtRest::open(files_, folders->front());
        if (!store) return tl::unexpected(store.error());
        store_ = std::make_unique<StoreAtRest>(std::move(*store));
        for (const std::string& remark : store_->remarks())
            print_error(remark);
        status_ = store_->status();
        return {};
    }

    [[nodiscard]] const DomainStatus& status() const override { return status_; }
    [[nodiscard]] bool is_damaged() const override { return !store_->remarks().empty(); }
    [[nodiscard]] Result<std::unique_ptr<ContentSource>> content(
        const std::string& topic) override {
        return store_->content(topic);
    }

  private:
    store::PosixFileSystem files_;
    std::unique_ptr<StoreAtRest> store_;
    DomainStatus status_;
};

}  // namespace

Result<std::uint32_t> only_domain(std::span<const std::uint32_t> domains) {
    if (domains.size() == 1) return domains.front();
    return fail(
        Errc::invalid_argument,
        fmt::format("choose one of the domains {} with --domain", fmt::join(domains, ", ")));
}

Result<std::unique_ptr<StateSource>> StateSource::open(const Arguments& arguments) {
    if (!arguments.state_dir.empty()) {
        auto stored = std::make_unique<StoredState>();
        if (auto read = stored->read(arguments); !read) return tl::unexpected(read.error());
        return stored;
    }
    auto status = ask_about_domain(arguments, control::Command::topics);
    if (!status) return tl::unexpected(status.error());
    return std::make_unique<DaemonState>(socket_path(arguments), std::move(*status));
}

Result<DomainStatus> ask_about_domain(const Arguments& arguments, control::Command command) {
    // The word of these commands is a file, and must not select a topic.
    Arguments without_words = arguments;
    without_words.words.clear();
    auto reply = ask_daemon(without_words, control::Request{command});
    if (!reply) return tl::unexpected(reply.error());
    if (const auto domain = only_domain(domains_in(reply->status.domains)); !domain)
        return tl::unexpected(domain.error());
    return std::move(reply->status.domains.front());
}

}  // namespace durability::ctl
