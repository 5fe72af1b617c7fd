// Copies the site's topics into the local store.
#pragma once

#include "fleet/protocol/site_watch.hpp"
#include "fleet/protocol/transfer.hpp"

#include <map>
#include <string>

namespace durability::fleet {

class Receiver {
  public:
    Receiver(Context& context, SiteWatch& site) : context_(context), site_(site) {}

    // Reports local publishers of received topics. Call it after each feed.
    void watch_store();
    Due step(MonoTime now);

  private:
    [[nodiscard]] bool is_wanted(const Entry& entry) const;
    Status follow_lineage(const Head& head);
    Status check_local_changes(const Head& head);
    Status merge_heard_state(const Head& head);
    Due delete_absent(const Head& head, MonoTime now);
    MonoTime choose(const Head& head, MonoTime now);
    Due advance(Download& download, const Head& head, MonoTime now);
    void note_failure(const std::string& topic, const Error& error, MonoTime now);

    Context& context_;
    SiteWatch& site_;
    Downloads downloads_;
    MonoTime start_{};  // of the current download
    Backoff backoff_{std::chrono::minutes{1}};
    // By topic: a revision of the store that was found to differ from the site's state.
    std::map<std::string, Revision> differing_;
    // By topic: the delivered revision after which a publisher's state was last compared.
    std::map<std::string, Revision> compared_after_;
};

}  // namespace durability::fleet
