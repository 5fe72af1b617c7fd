// The connection of one get or put (lib/control/PROTOCOL.md). The store works on the next
// piece while the socket carries this one. Belongs to the loop thread.
#pragma once

#include "base/unique_fd.hpp"
#include "control/protocol.hpp"
#include "net/asio.hpp"
#include "runtime/server/progress_sender.hpp"
#include "runtime/transfers.hpp"

#include <boost/asio/local/stream_protocol.hpp>

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace durability::runtime {

class TransferSession : public std::enable_shared_from_this<TransferSession> {
  public:
    // `input` was read behind the request's line.
    TransferSession(boost::asio::io_context& context,
                    UniqueFd socket,
                    control::Request request,
                    std::string input,
                    ProgressSender::Traffic traffic);

    void start(Transfers& transfers);
    // Sends the error as the last line.
    void refuse(const Error& error);
    void end();
    [[nodiscard]] bool has_ended() const { return !socket_.is_open(); }

  private:
    // Of a get or a put, so many pieces are between socket and store at most.
    static constexpr std::size_t pieces_in_flight = 4;
    struct Output {
        std::string line;
        Buffer bytes{};
        bool is_last{false};
    };

    // Restarts the time for which the client may be silent.
    void watch();
    void tick();
    void allow_time_for(const TopicDescription& description);
    void send(Output output);
    void write_next();
    void read_bytes(std::size_t count, std::function<void(Buffer)> done);

    void fetch();
    void on_piece(Result<Transfers::Piece> piece);

    void on_description(const Buffer& bytes);
    void read_command();
    void on_command(const control::Request& command);
    void on_added(const Status& outcome);
    // Reads on, or commits, when the store has caught up.
    void resume_put();

    boost::asio::local::stream_protocol::socket socket_;
    boost::asio::steady_timer timer_;
    ProgressSender progress_;
    Duration idle_time_;
    MonoTime active_;
    control::Request request_;
    Transfers* transfers_{nullptr};
    std::string input_;
    std::deque<Output> output_;         // the first is being written
    bool is_finishing_{false};          // the last line is in `output_`
    std::size_t at_store_{0};           // unanswered questions
    Transfers::Piece cursor_;           // of a get, without bytes
    std::optional<std::uint64_t> put_;  // until the commit is asked for
    std::optional<control::Command>
        waiting_;  // `data` or `commit`: what follows when there is room
};

}  // namespace durability::runtime
