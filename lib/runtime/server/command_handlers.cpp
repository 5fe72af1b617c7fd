#include "runtime/server/command_handlers.hpp"

#include "control/topic_rows.hpp"
#include "model/ros_names.hpp"
#include "net/asio.hpp"

#include <utility>

namespace durability::runtime {
namespace {

using control::GroupCount;
using control::NoData;
using control::Request;
using control::Respond;

Done<std::uint64_t> as_group_count(Respond<GroupCount> respond) {
    return [respond = std::move(respond)](const Result<std::uint64_t>& groups) {
        respond(groups.map([](std::uint64_t count) { return GroupCount{count}; }));
    };
}

class CommandHandlers final : public control::Handlers {
  public:
    CommandHandlers(ServiceHost& host,
                    Runtime& runtime,
                    EventFollowers& followers,
                    TransferServer& transfers)
        : host_(host), runtime_(runtime), followers_(followers), transfers_(transfers) {}

    // --- the process

    void status(const Request& request, Respond<ServiceStatus> respond) override {
        std::vector<std::string> topics;
        if (!request.topic.empty()) topics = possible_topics(request.topic);
        runtime_.status(topics, [&host = host_, respond, topics](ServiceStatus snapshot) {
            if (!topics.empty()) control::keep_rows_of(topics, snapshot);
            host.complete(snapshot);
            snapshot.restart_pending = host.pending_options();
            // The JSON of thousands of topics would keep the loop from the protocol for too
            // long.
            host.run_beside_loop(
                [respond, status = std::move(snapshot)]() mutable { respond(std::move(status)); });
        });
    }
    void metrics(const Request& request, Respond<control::MetricsPage> respond) override {
        using enum control::MetricsFormat;
        host_.with_metrics(
            runtime_, request.prometheus ? prometheus : openmetrics, [respond](std::string text) {
                respond(control::MetricsPage{std::move(text)});
            });
    }
    void events(const Request& request, Respond<control::EventPage> respond) override {
        followers_.ask(request, respond);
    }
    void pending(const Request& /*request*/, Respond<control::PendingOptions> respond) override {
        respond(control::PendingOptions{host_.pending_options()});
    }
    void reload(const Request& /*request*/, Respond<ReloadVerdict> respond) override {
        respond(host_.reload());
    }
    void rules(const Request& request, Respond<control::TopicRules> respond) override {
        respond(control::TopicRules{runtime_.rules(request.topic)});
    }
    void stop(const Request& request, Respond<NoData> respond) override {
        // After this turn of the loop, so that the reply is written first.
        boost::asio::post(runtime_.context(), [&host = host_, goodbye = request.goodbye] {
            host.stop("control socket", goodbye);
        });
        respond(NoData{});
    }

    // --- the named domain, or all domains

    void purge(const Request& request, Respond<PurgeOutcome> respond) override {
        const PurgeRequest what{request.topic,
                                request.writer,
                                request.instance,
                                request.dry_run,
                                request.pinned,
                                request.old_types};
        runtime_.ask(request.domain, Purge{what}, respond);
    }
    void compact(const Request& request, Respond<CompactionOutcome> respond) override {
        runtime_.ask(request.domain, Compact{request.topic}, respond);
    }
    void instances(const Request& request, Respond<InstanceList> respond) override {
        runtime_.ask(request.domain, ListInstances{request.topic}, respond);
    }
    void explain(const Request& request, Respond<Explanation> respond) override {
        runtime_.ask(request.domain, Explain{request.topic}, respond);
    }
    void show(const Request& request, Respond<Shown> respond) override {
        runtime_.ask(request.domain, Show{request.topic}, respond);
    }
    void adopt(const Request& request, Respond<GroupCount> respond) override {
        runtime_.ask(request.domain, Adopt{request.topic}, as_group_count(respond));
    }
    void dismiss(const Request& request, Respond<GroupCount> respond) override {
        runtime_.ask(request.domain, Dismiss{request.topic}, as_group_count(respond));
    }
    void hold(const Request& request, Respond<NoData> respond) override {
        runtime_.ask(request.domain, StartHold{request.topic}, respond);
    }
    void sync(const Request& request, Respond<NoData> respond) override {
        runtime_.ask(request.domain, StartSync{}, respond);
    }
    void history(const Request& request, Respond<Histories> respond) override {
        runtime_.ask(request.domain, Versions{{.topic = request.topic}}, respond);
    }

    // --- the named domain, or the first

    void pin(const Request& request, Respond<Histories> respond) override {
        change_pin(request, store::AskVersions::Action::pin, respond);
    }
    void unpin(const Request& request, Respond<Histories> respond) override {
        change_pin(request, store::AskVersions::Action::unpin, respond);
    }
    void feed(const Request& request, Respond<Feed> respond) override {
        transfers_.feed(request, respond);
    }
    void backup(const Request& request, Respond<NoData> respond) override {
        const auto domain = runtime_.transfers(request.domain);
        if (!domain) return respond(tl::unexpected(domain.error()));
        (*domain)->on_backup_report(request.backup.value_or(BackupReport{}));
        respond(NoData{});
    }

  private:
    // In one domain only, because each domain numbers its versions separately.
    void change_pin(const Request& request,
                    store::AskVersions::Action action,
                    const Respond<Histories>& respond) {
        runtime_.ask(request.domain.value_or(runtime_.config().domains.front()),
                     Versions{{.topic = request.topic, .action = action, .number = request.number}},
                     respond);
    }

    ServiceHost& host_;
    Runtime& runtime_;
    EventFollowers& followers_;
    TransferServer& transfers_;
};

}  // namespace

std::unique_ptr<control::Handlers> make_command_handlers(ServiceHost& host,
                                                         Runtime& runtime,
                                                         EventFollowers& followers,
                                                         TransferServer& transfers) {
    return std::make_unique<CommandHandlers>(host, runtime, followers, transfers);
}

}  // namespace durability::runtime
