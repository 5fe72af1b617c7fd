// Decides how long another host's samples count as imported here (Publisher::is_imported;
// lib/semantics.md, section 7b), and keeps what the fleet has delivered for confined readers when
// their writer publishes again. No I/O.
#pragma once

#include "service/core/source_table.hpp"

#include <functional>
#include <string>
#include <utility>

namespace durability::service {

class Imports {
  public:
    Imports(Context& context, SourceTable& sources) : context_(context), sources_(sources) {}

    // Names the topics that the fleet delivers; see Publisher::is_displaced.
    void set_delivered(std::function<bool(const std::string&)> is_delivered) {
        is_delivered_ = std::move(is_delivered);
    }
    [[nodiscard]] bool is_delivered(const std::string& topic) const {
        return is_delivered_ && is_delivered_(topic);
    }
    // Ends the import of each source of which the store has further samples.
    void on_group_opened(const store::OpenedGroup& stored);
    // Before a further sample of an imported source is stored.
    void on_sample(ServedGroup& group, const Guid& source);

  private:
    void end_import(const Guid& source);
    void clone_for_confined(ServedGroup& group, const Guid& source);

    Context& context_;
    SourceTable& sources_;
    std::function<bool(const std::string&)> is_delivered_;
};

}  // namespace durability::service
