#include "control/transfer_client.hpp"

#include "model/sample_decoder.hpp"

#include <algorithm>
#include <limits>

namespace durability::control {
namespace {

Request transfer_request(Command command, const DaemonAddress& daemon, const std::string& topic) {
    Request request{command};
    request.topic = topic;
    request.domain = daemon.domain;
    return request;
}

template <class Data>
Result<Data> data_of(Result<Reply<Data>> reply) {
    if (!reply) return tl::unexpected(reply.error());
    return std::move(reply->data);
}

template <class Data>
Result<Data> ask_for(const DaemonAddress& daemon, const Request& request) {
    return data_of(decode_reply<Data>(
        request.command,
        exchange(daemon.socket_path, request, daemon.timeout, daemon.on_progress)));
}

// Returns whether more pieces follow.
Result<bool> receive_piece(Connection& connection, Buffer& piece) {
    const auto header = data_of(decode_reply<PieceHeader>(Command::get, connection.receive_line()));
    if (!header) return tl::unexpected(header.error());
    piece.resize(header->bytes);
    if (auto done = connection.receive(piece); !done) return tl::unexpected(done.error());
    return header->more;
}

class DaemonContent final : public DecodedContent {
  public:
    DaemonContent(TopicDescription description, Connection connection, bool has_more)
        : DecodedContent(std::move(description)),
          connection_(std::move(connection)),
          has_more_(has_more) {}

  private:
    Result<bool> read_piece(Buffer& piece) override {
        if (!has_more_) return false;
        const auto more = receive_piece(connection_, piece);
        if (!more) return tl::unexpected(more.error());
        has_more_ = *more;
        return true;
    }

    Connection connection_;
    bool has_more_;
};

}  // namespace

Result<Feed> feed(const DaemonAddress& daemon,
                  const std::string& known_state,
                  const std::optional<FleetTopics>& fleet) {
    Request request = transfer_request(Command::feed, daemon, {});
    request.state = known_state;
    request.fleet = fleet;
    return ask_for<Feed>(daemon, request);
}

Status report_backup(const DaemonAddress& daemon, const BackupReport& report) {
    Request request = transfer_request(Command::backup, daemon, {});
    request.backup = report;
    return ask_for<NoData>(daemon, request).map([](NoData /*empty*/) {});
}

Result<std::unique_ptr<ContentSource>> get(const DaemonAddress& daemon,
                                           const std::string& topic,
                                           std::uint64_t version,
                                           Authors authors) {
    auto connection = Connection::open(daemon.socket_path, daemon.timeout, daemon.on_progress);
    if (!connection) return tl::unexpected(connection.error());
    Buffer piece;
    Request request = transfer_request(Command::get, daemon, topic);
    request.number = version;
    request.authors = authors;
    const Status sent = connection->send(request);
    const auto more = sent ? receive_piece(*connection, piece) : tl::unexpected(sent.error());
    if (!more) return tl::unexpected(more.error());
    auto description = decode_description(piece);
    if (!description)
        return fail(Errc::version, "the daemon describes the topic in an unknown form");
    return std::make_unique<DaemonContent>(*std::move(description), *std::move(connection), *more);
}

Result<Histories> history(const DaemonAddress& daemon, const std::string& topic) {
    return ask_for<Histories>(daemon, transfer_request(Command::history, daemon, topic));
}

Result<Histories> set_pinned(const DaemonAddress& daemon,
                             const std::string& topic,
                             std::uint64_t version,
                             bool is_pinned) {
    Request request = transfer_request(is_pinned ? Command::pin : Command::unpin, daemon, topic);
    request.number = version;
    return ask_for<Histories>(daemon, request);
}

struct Put::Impl {
    Connection connection;
    Buffer piece{};

    // A daemon that refuses a put says why, and closes the connection.
    Status send(const Request& request, ByteView bytes) {
        Status sent = connection.send(request, bytes);
        if (sent || sent.error().code != Errc::unavailable) return sent;
        const auto line = connection.receive_line();
        const auto refusal = line ? decode_reply(*line) : tl::unexpected(sent.error());
        return refusal ? sent : tl::unexpected(refusal.error());
    }
    Status send_data(ByteView bytes) {
        Request request{Command::data};
        for (; !bytes.empty(); bytes = bytes.subspan(request.bytes)) {
            request.bytes = std::min(bytes.size(), largest_piece);
            if (auto sent = send(request, bytes.first(request.bytes)); !sent) return sent;
        }
        return {};
    }
    Status flush() {
        Status sent = send_data(piece);
        piece.clear();
        return sent;
    }
};

Put::Put(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Put::~Put() = default;

Result<std::unique_ptr<Put>> Put::begin(const DaemonAddress& daemon,
                                        const TopicDescription& description,
                                        const PutOptions& options) {
    Buffer encoded;
    encode_description(description, encoded);
    if (encoded.size() > largest_description)
        return fail(Errc::resource_limit, "the topic has too many writers or types for a put");
    auto connection = Connection::open(daemon.socket_path, daemon.timeout, daemon.on_progress);
    if (!connection) return tl::unexpected(connection.error());
    auto impl = std::make_unique<Impl>(Impl{*std::move(connection)});
    Request request = transfer_request(Command::put, daemon, description.topic);
    request.mode = options.mode;
    request.origin = options.origin.substr(0, longest_origin);
    request.dry_run = options.dry_run;
    request.confined = options.is_confined;
    request.stood = options.stood;
    request.bytes = encoded.size();
    if (auto sent = impl->send(request, encoded); !sent) return tl::unexpected(sent.error());
    const auto accepted = decode_reply(Command::put, impl->connection.receive_line());
    if (!accepted) return tl::unexpected(accepted.error());
    return std::unique_ptr<Put>(new Put(std::move(impl)));
}

Status Put::add(const ContentSample& sample) {
    // A larger payload is sent from where it lies.
    constexpr std::size_t largest_copied = largest_piece / 4;
    if (sample.payload.size() > std::numeric_limits<std::uint32_t>::max())
        return fail(Errc::resource_limit, "a sample is larger than limits.sample_size can be");
    Buffer& piece = impl_->piece;
    encode_sample_header(sample, piece);
    if (sample.payload.size() > largest_copied) {
        const Status sent = impl_->flush();
        return sent ? impl_->send_data(sample.payload) : sent;
    }
    piece.insert(piece.end(), sample.payload.begin(), sample.payload.end());
    return piece.size() >= largest_piece / 2 ? impl_->flush() : Status{};
}

Result<PutOutcome> Put::commit() {
    Status sent = impl_->flush();
    if (sent) sent = impl_->send(Request{Command::commit}, {});
    const auto line = sent ? impl_->connection.receive_line() : tl::unexpected(sent.error());
    return data_of(decode_reply<PutOutcome>(Command::commit, line));
}

Result<PutOutcome> put(const DaemonAddress& daemon,
                       ContentSource& content,
                       const PutOptions& options) {
    const auto upload = Put::begin(daemon, content.description(), options);
    if (!upload) return tl::unexpected(upload.error());
    for (;;) {
        const auto sample = content.next();
        if (!sample) return tl::unexpected(sample.error());
        if (*sample == nullptr) return (*upload)->commit();
        if (auto added = (*upload)->add(**sample); !added) return tl::unexpected(added.error());
    }
}

}  // namespace durability::control
