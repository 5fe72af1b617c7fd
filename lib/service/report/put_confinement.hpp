// Whether imported samples stay on this host, as those of its nodes would (rule H3). Pure.
#pragma once

#include "service/report/report.hpp"

namespace durability::service {

// The first of these that has an entry decides, and all its entries must be confined: the topic's
// publishers on this host; this host's nodes and other publishers; the topic's earlier put.
[[nodiscard]] bool is_put_confined(const DomainView& domain, const std::string& topic);

}  // namespace durability::service
