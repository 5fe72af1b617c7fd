// Whether the fleet's server has this domain's topics. Keeps the link's last report, and stores
// what the server had, so that unsent changes show also when the link does not run. No I/O.
#pragma once

#include "model/backup.hpp"
#include "model/transfer.hpp"
#include "service/core/context.hpp"
#include "service/ingest/daemon_copies.hpp"

namespace durability::service {

class BackupWatch {
  public:
    BackupWatch(Context& context, const DaemonCopies& copies)
        : context_(context), copies_(copies) {}

    // Takes its record from `records`, and gives the link time to report.
    void start(const std::vector<store::Record>& records, MonoTime now);
    void on_report(BackupReport report, Now now);
    // The operator says that the link is gone for good. Does nothing while the link reports, or if
    // it has not sent the topic.
    void dismiss(const std::string& topic, MonoTime now);

    [[nodiscard]] bool has_link() const { return has_link_; }
    // Needs has_link(). `own` are the store's topics, of Authors::own.
    [[nodiscard]] BackupStatus status(const std::vector<FeedTopic>& own, Now now) const;

  private:
    [[nodiscard]] bool is_silent(MonoTime now) const;
    void save();

    Context& context_;
    const DaemonCopies& copies_;
    bool has_link_{false};  // a link has reported, in this run or an earlier one
    BackupReport report_;   // of an earlier run, only `sent` is known
    MonoTime heard_{};      // the last report, or else the start
    WallTime last_sent_{};  // the epoch: not known
};

}  // namespace durability::service
