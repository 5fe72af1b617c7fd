// The topics of a recording that `import` or `play` takes, and how they get into a daemon.
#pragma once

#include "durabilityctl/cli/command.hpp"
#include "state/recording.hpp"

#include "control/transfer_client.hpp"
#include "store/api/store_options.hpp"

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace durability::ctl {

// The limits of the daemon that gets the topics, in bytes. The defaults are a private daemon's.
struct ImportLimits {
    std::uint64_t sample_size{store::largest_sample};
    std::uint64_t type_bytes{Limits{}.type_bytes};
};

class ImportPlan {
  public:
    // Checks the whole recording that the first word names, applies --at and --topic, and says on
    // standard error what it leaves out. Errors: those of open_recording(); not_found (no topic is
    // left), unsupported (a named topic cannot be taken), corrupt (`import` without --partial of a
    // bag that is cut short).
    [[nodiscard]] static Result<ImportPlan> make(const Arguments& arguments,
                                                 bool takes_secured,
                                                 ImportLimits limits = {});

    [[nodiscard]] std::span<const TopicDescription> topics() const { return topics_; }
    [[nodiscard]] WallTime moment() const { return recording_->moment(); }

    using Report = std::function<void(const TopicDescription& topic, const PutOutcome& outcome)>;
    // Puts nothing unless the daemon's rules admit every topic. Each topic is one transaction.
    Status put(const control::DaemonAddress& daemon, const Report& report);

  private:
    explicit ImportPlan(const Arguments& arguments);
    Status select(const Arguments& arguments, bool takes_secured);
    Status check_content();
    [[nodiscard]] Status report_cut(const Arguments& arguments) const;
    [[nodiscard]] Status check_rules(const control::DaemonAddress& daemon) const;

    std::string command_;
    std::string path_;
    bool shows_progress_;
    PutOptions options_;
    std::unique_ptr<state::Recording> recording_;
    std::vector<TopicDescription> topics_;
};

// "/map: 1 sample, 30.0 MiB"
[[nodiscard]] std::string content_text(const TopicDescription& topic);

}  // namespace durability::ctl
