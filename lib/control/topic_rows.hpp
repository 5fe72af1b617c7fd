// Narrows the tables of a status to some topics.
#pragma once

#include "model/status.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace durability::control {

inline void keep_rows_of(const std::vector<std::string>& topics, ServiceStatus& status) {
    const auto is_other = [&](const auto& row) {
        return std::ranges::count(topics, row.topic) == 0;
    };
    for (DomainStatus& domain : status.domains) {
        std::erase_if(domain.topics, is_other);
        std::erase_if(domain.not_kept, is_other);
        std::erase_if(domain.writers, is_other);
        std::erase_if(domain.readers, is_other);
        std::erase_if(domain.departed_readers, is_other);
    }
}

}  // namespace durability::control
