// The configuration of a PrivateDaemon.
#pragma once

#include "durability/error.hpp"
#include "model/topic_content.hpp"

#include <span>
#include <string>

namespace durability::ctl {

// Writes durabilityd.yaml and conf.d into `folder`, and returns the path of the former. The daemon
// keeps all samples of `topics` on disk, and no other topic.
[[nodiscard]] Result<std::string> write_private_config(const std::string& folder,
                                                       std::span<const TopicDescription> topics,
                                                       bool is_store_temporary);

}  // namespace durability::ctl
