// `feed`, `get`, `put` and the requests about versions in one domain: passes each step
// between service and store. Loop thread. Every callback is called once, on the loop; a stuck disk
// can put that off without end.
#pragma once

#include "model/backup.hpp"
#include "model/transfer.hpp"
#include "runtime/store_requests.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace durability::service {
class DomainService;
struct PendingPut;
}  // namespace durability::service

namespace durability::runtime {

class Transfers {
  public:
    static constexpr std::size_t max_puts = 4;
    using Piece = store::ContentPiece;

    // `service` may be replaced between any two steps. `turn` lets it act.
    Transfers(StoreRequests& requests,
              const std::unique_ptr<service::DomainService>& service,
              std::function<void()> turn)
        : requests_(requests), service_(service), turn_(std::move(turn)) {}

    // With `fleet`, the feed is of Authors::own.
    void feed(const std::optional<FleetTopics>& fleet, std::function<void(Result<Feed>)> done);
    void on_backup_report(BackupReport report);
    // Asks the store for what backup_status() needs. The store answers in order, so that is known
    // once it has answered any later question.
    void refresh_backup_status();
    // Nothing if no fleet link has reported.
    [[nodiscard]] std::optional<BackupStatus> backup_status() const;
    // The first piece is the topic's description. To get the next one, pass the last as `before`,
    // unless its snapshot is null. Version 0 is the current state.
    void get(const std::string& topic,
             std::uint64_t version,
             Authors authors,
             const Piece& before,
             std::function<void(Result<Piece>)> done);

    // A get() of Authors::own waits for node names (service/report/naming.hpp). Call it once the
    // service's commands are submitted.
    void resume_gets(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;

    // Returns the put's id. The put lasts until an error, its commit, or abort().
    [[nodiscard]] Result<std::uint64_t> begin_put(const TopicDescription& content,
                                                  const PutOptions& options);
    void add(std::uint64_t id, Buffer piece, std::function<void(Status)> done);
    // Every add() must have been answered.
    void commit(std::uint64_t id, std::function<void(Result<PutOutcome>)> done);
    void abort(std::uint64_t id);

    void versions(store::AskVersions request, std::function<void(Result<Histories>)> done);

  private:
    struct WaitingGet {
        store::ReadContent command;
        std::function<void(Result<Piece>)> done;
        MonoTime until;
    };
    StoreRequests& requests_;
    const std::unique_ptr<service::DomainService>& service_;
    std::function<void()> turn_;
    std::map<std::uint64_t, std::shared_ptr<service::PendingPut>> puts_;  // by id
    std::vector<WaitingGet> gets_;
    std::vector<FeedTopic> own_topics_;  // as of refresh_backup_status()
};

}  // namespace durability::runtime
