#include "runtime/server/transfer_session.hpp"

#include "base/clock.hpp"
#include "base/text.hpp"
#include "control/protocol.hpp"
#include "runtime/server/control_server.hpp"

#include <boost/asio/read.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <fmt/format.h>

#include <algorithm>

namespace durability::runtime {
namespace {

// Asio's default completion condition would move 64 KiB at a time.
std::size_t in_large_steps(boost::system::error_code error, std::size_t /*done*/) {
    return error ? 0 : control::largest_piece;
}

}  // namespace

TransferSession::TransferSession(boost::asio::io_context& context,
                                 UniqueFd socket,
                                 control::Request request,
                                 std::string input,
                                 ProgressSender::Traffic traffic)
    : socket_(context),
      timer_(context),
      progress_(std::move(traffic)),
      idle_time_(ControlServer::idle_time),
      request_(std::move(request)),
      input_(std::move(input)) {
    // After an error the socket is not open, and the first write ends the session.
    boost::system::error_code error;
    socket_.assign(boost::asio::local::stream_protocol(), socket.get(), error);
    if (!error) std::ignore = socket.release();
    socket_.set_option(boost::asio::socket_base::send_buffer_size(control::largest_piece), error);
}

void TransferSession::start(Transfers& transfers) {
    transfers_ = &transfers;
    watch();
    tick();
    if (request_.command == control::Command::get) return fetch();
    read_bytes(request_.bytes, [this](const Buffer& bytes) { on_description(bytes); });
}

void TransferSession::refuse(const Error& error) {
    if (const auto put = std::exchange(put_, std::nullopt)) transfers_->abort(*put);
    Error named = error;
    named.detail = fmt::format(
        "{} {}: {}", name(request_.command), quote_if_needed(request_.topic), error.detail);
    send({control::encode_reply(named), {}, true});
}

void TransferSession::end() {
    if (const auto put = std::exchange(put_, std::nullopt)) transfers_->abort(*put);
    is_finishing_ = true;
    cursor_ = {};
    boost::system::error_code ignored;
    timer_.cancel();
    socket_.close(ignored);
}

void TransferSession::watch() {
    active_ = system_now().mono;
}

// A client that waits for the store is not idle.
void TransferSession::tick() {
    timer_.expires_after(ProgressSender::period);
    timer_.async_wait([self = shared_from_this()](boost::system::error_code error) {
        if (error || self->has_ended()) return;
        if (self->at_store_ > 0 && self->output_.empty()) {
            self->progress_.send(self->socket_);
            self->watch();
        } else {
            self->progress_.restart();
        }
        if (system_now().mono > after(self->active_, self->idle_time_)) return self->end();
        self->tick();
    });
}

// A client is silent while it reads or writes a whole sample, which may be on a slow card too.
void TransferSession::allow_time_for(const TopicDescription& description) {
    constexpr std::uint64_t slowest_rate = 1U << 20U;
    constexpr std::uint64_t most_seconds = 3'600;
    idle_time_ =
        ControlServer::idle_time +
        std::chrono::seconds{std::min(description.payload_bytes / slowest_rate, most_seconds)};
}

void TransferSession::send(Output output) {
    if (is_finishing_) return;
    is_finishing_ = output.is_last;
    output.line += '\n';
    output_.push_back(std::move(output));
    if (output_.size() == 1) write_next();
}

void TransferSession::write_next() {
    watch();
    const Output& next = output_.front();
    const std::array<boost::asio::const_buffer, 2> parts{boost::asio::buffer(next.line),
                                                         boost::asio::buffer(next.bytes)};
    boost::asio::async_write(
        socket_,
        parts,
        in_large_steps,
        [self = shared_from_this()](boost::system::error_code error, std::size_t) {
            if (error || self->output_.front().is_last) {
                self->output_.clear();
                return self->end();
            }
            self->output_.pop_front();
            if (!self->output_.empty()) self->write_next();
            if (self->cursor_.snapshot) self->fetch();
        });
}

void TransferSession::read_bytes(std::size_t count, std::function<void(Buffer)> done) {
    const auto bytes = std::make_shared<Buffer>(count);
    const std::size_t known = std::min(count, input_.size());
    std::copy_n(input_.begin(), known, bytes->begin());
    input_.erase(0, known);
    boost::asio::async_read(socket_,
                            boost::asio::buffer(*bytes) + known,
                            in_large_steps,
                            [self = shared_from_this(), bytes, done = std::move(done)](
                                boost::system::error_code error, std::size_t) {
                                if (self->is_finishing_) return;
                                if (error) return self->end();
                                done(std::move(*bytes));
                            });
}

// --- get

void TransferSession::fetch() {
    if (is_finishing_ || at_store_ > 0 || output_.size() >= pieces_in_flight) return;
    ++at_store_;
    transfers_->get(request_.topic,
                    request_.number,
                    request_.authors,
                    cursor_,
                    [self = shared_from_this()](auto piece) {
                        --self->at_store_;
                        if (!self->is_finishing_) self->on_piece(std::move(piece));
                    });
}

void TransferSession::on_piece(Result<Transfers::Piece> piece) {
    if (!piece) return refuse(piece.error());
    const bool is_first = !std::exchange(cursor_.snapshot, piece->snapshot);
    if (const auto description = is_first ? decode_description(piece->bytes) : std::nullopt)
        allow_time_for(*description);
    const control::PieceHeader header{piece->bytes.size(), piece->snapshot != nullptr};
    send({control::encode_reply(control::encode_data(header)),
          std::move(piece->bytes),
          !header.more});
    fetch();
}

// --- put

void TransferSession::on_description(const Buffer& bytes) {
    const auto description = decode_description(bytes);
    if (!description || description->topic != request_.topic)
        return refuse(
            {Errc::invalid_argument, 0, "the description is malformed, or of another topic"});
    const PutOptions options{
        request_.mode, request_.origin, request_.dry_run, request_.confined, request_.stood};
    const auto put = transfers_->begin_put(*description, options);
    if (!put) return refuse(put.error());
    put_ = *put;
    allow_time_for(*description);
    send({control::encode_reply("{}")});
    read_command();
}

void TransferSession::read_command() {
    watch();
    boost::asio::async_read_until(
        socket_,
        boost::asio::dynamic_buffer(input_, control::largest_request),
        '\n',
        [self = shared_from_this()](boost::system::error_code error, std::size_t length) {
            if (self->is_finishing_) return;
            if (error) return self->end();
            const auto command =
                control::decode_request(std::string_view(self->input_).substr(0, length - 1));
            self->input_.erase(0, length);
            if (!command) return self->refuse(command.error());
            self->on_command(*command);
        });
}

void TransferSession::on_command(const control::Request& command) {
    if (command.command == control::Command::commit) {
        waiting_ = command.command;
        return resume_put();
    }
    if (command.command != control::Command::data)
        return refuse({Errc::invalid_argument, 0, "only data and commit may follow a put"});
    read_bytes(command.bytes, [this](Buffer bytes) {
        ++at_store_;
        waiting_ = control::Command::data;
        transfers_->add(
            put_.value_or(0), std::move(bytes), [self = shared_from_this()](const Status& outcome) {
                self->on_added(outcome);
            });
        resume_put();
    });
}

void TransferSession::on_added(const Status& outcome) {
    --at_store_;
    if (!outcome) return refuse(outcome.error());
    resume_put();
}

void TransferSession::resume_put() {
    if (!waiting_ || !put_) return;
    const bool is_commit = *waiting_ == control::Command::commit;
    if (at_store_ >= (is_commit ? 1 : pieces_in_flight)) return;
    waiting_.reset();
    if (!is_commit) return read_command();
    const std::uint64_t put = *put_;
    put_.reset();
    ++at_store_;
    transfers_->commit(put, [self = shared_from_this()](const Result<PutOutcome>& outcome) {
        --self->at_store_;
        if (!outcome) return self->refuse(outcome.error());
        self->send({control::encode_reply(control::encode_data(*outcome)), {}, true});
    });
}

}  // namespace durability::runtime
