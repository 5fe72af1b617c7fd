#include "daemon/app.hpp"

#include "base/act_as_owner.hpp"
#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/replace_file.hpp"
#include "config/installed_sources.hpp"
#include "control/metrics.hpp"
#include "daemon/event_sink.hpp"
#include "daemon/exit_status.hpp"
#include "daemon/heap.hpp"
#include "daemon/log_output.hpp"
#include "daemon/log_setup.hpp"
#include "daemon/metrics_file.hpp"
#include "daemon/notify.hpp"
#include "daemon/pending_restart.hpp"
#include "daemon/reload.hpp"
#include "daemon/supervision.hpp"
#include "durability/version.hpp"
#include "net/asio.hpp"
#include "runtime/runtime.hpp"
#include "runtime/server/control_socket.hpp"

#include <boost/asio/signal_set.hpp>
#include <boost/asio/thread_pool.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <functional>
#include <string>
#include <tuple>

#include <pthread.h>
#include <sys/stat.h>
#include <unistd.h>

namespace durability::daemon {
namespace {

using boost::system::error_code;

// How much more time a start that makes progress asks the service manager for.
constexpr auto startup_extension = std::chrono::seconds{60};

// Until the runtime runs there is nothing to take leave of: recovery may be cut off at any point,
// as by SIGKILL, so the process ends at once and as asked.
void end_during_start(int /*signal*/) {
    ::_exit(exit_ok);
}

void handle(int signal, void (*handler)(int)) {
    struct sigaction action {};
    action.sa_handler = handler;
    ::sigemptyset(&action.sa_mask);
    ::sigaction(signal, &action, nullptr);
}

void prepare_signals() {
    handle(SIGPIPE, SIG_IGN);
    // Beyond a limit on the size of files a write fails like any other, and the store says so.
    handle(SIGXFSZ, SIG_IGN);
    handle(SIGHUP, SIG_IGN);
    handle(SIGTERM, end_during_start);
    handle(SIGINT, end_during_start);
}

// From here to the end of the process nothing interrupts: everything is committed and only memory
// is given back, so there is nothing that a second SIGTERM could usefully end.
void block_signals() {
    sigset_t set;
    ::sigemptyset(&set);
    ::sigaddset(&set, SIGTERM);
    ::sigaddset(&set, SIGINT);
    ::sigaddset(&set, SIGHUP);
    ::pthread_sigmask(SIG_BLOCK, &set, nullptr);
}

std::string numbers(const std::vector<std::uint32_t>& domains) {
    return fmt::format("{}", fmt::join(domains, ","));
}

// What root's daemon leaves behind has to be open to the daemon that runs as the user of the store.
Status act_as_owner_of_store(const Config::Store& store) {
    struct stat owner {};
    if (::geteuid() != 0 || ::stat(store.directory.c_str(), &owner) != 0) return {};
    // In /run only root may make a folder.
    const std::string& folder = store.runtime_directory;
    std::error_code error;
    if (std::filesystem::create_directories(folder, error) &&
        ::lchown(folder.c_str(), owner.st_uid, owner.st_gid) != 0)
        return fail(Errc::io, fmt::format("change the owner of {}", folder), errno);
    return act_as_owner_of(store.directory);
}

class App final : public runtime::ServiceHost {
  public:
    App(const Options& options,
        const config::Loaded& loaded,
        OutputThread& log_output,
        const EventSink& sink)
        : options_(options),
          loaded_(loaded),
          pending_restart_(loaded.config),
          log_output_(log_output),
          sink_(sink) {
        boost::asio::post(worker_, [] {
            block_signals();
            ::pthread_setname_np(::pthread_self(), "durab-status");
        });
    }
    App(const App&) = delete;
    App& operator=(const App&) = delete;
    ~App() override;

    int run();

  private:
    Status start();
    void wait_for_signal();
    void on_signal(int signal);
    Result<ReloadVerdict> reload() override;
    ReloadVerdict carry_out(ReloadPlan plan);
    void report_dropped_log_lines();
    std::vector<std::string> pending_options() override;
    void complete(ServiceStatus& status) override;
    void run_beside_loop(std::function<void()> work) override {
        boost::asio::post(worker_, std::move(work));
    }
    void write_metrics();
    void stop(std::string_view reason, bool goodbye) override;
    void write(EventKind kind, std::vector<std::pair<std::string_view, std::string>> fields) const;

    const Options& options_;
    config::Loaded loaded_;  // in force
    PendingRestart pending_restart_;
    OutputThread& log_output_;
    const EventSink& sink_;
    Notifier notifier_;
    // Destroyed from the last to the first: the loop outlives what waits on it.
    std::unique_ptr<runtime::Runtime> runtime_;
    boost::asio::thread_pool worker_{1};  // starts before the loop gets its real-time settings
    std::unique_ptr<boost::asio::signal_set> signals_;
    std::unique_ptr<runtime::ControlSocket> control_;
    std::unique_ptr<Supervision> supervision_;
    std::unique_ptr<HeapTrimmer> trimmer_;
    std::unique_ptr<MetricsFile> metrics_file_;
    bool stopping_{false};
    int exit_status_{exit_ok};
};

App::~App() {
    log_output_.on_resume(nullptr);
    // Asio restores the default action. A store thread that a hung disk left behind does not block
    // these signals, so another SIGTERM would kill the process through that thread.
    signals_.reset();
    for (const int signal : {SIGTERM, SIGINT, SIGHUP})
        handle(signal, SIG_IGN);
}

void App::write(EventKind kind,
                std::vector<std::pair<std::string_view, std::string>> fields) const {
    Event event;
    event.kind = kind;
    event.fields = std::move(fields);
    // So that it is among the latest ones, too.
    if (runtime_) return runtime_->report(std::move(event));
    sink_.write(event);
}

Status App::start() {
    if (auto acting = act_as_owner_of_store(loaded_.config.store); !acting) return acting;
    if (auto claimed = config::claim_user_runtime_directory(loaded_.config.store.runtime_directory);
        !claimed)
        return claimed;
    runtime::RuntimeHooks hooks;
    hooks.on_event = [this](const Event& event) {
        sink_.write(event);
        if (control_) control_->on_event();
    };
    hooks.on_trace = [](std::string_view line) { log(LogLevel::trace, line); };
    hooks.on_status = [this](std::string_view line) {
        notifier_.status(line);
        if (supervision_) supervision_->note_progress();
        log(LogLevel::debug, line);
    };
    hooks.extend_startup = [this] { notifier_.extend_startup(startup_extension); };
    hooks.on_failure = [this](const Error& error) {
        log(LogLevel::error, error.text());
        exit_status_ = exit_status(error.code);
        // After the handler that found it.
        boost::asio::post(runtime_->context(), [this] { stop("failure", false); });
    };
    hooks.on_activity = [this] {
        if (supervision_) supervision_->note_activity();
    };
    auto started = runtime::Runtime::start(loaded_.config, std::move(hooks), options_.offline);
    if (!started) return tl::unexpected(started.error());
    runtime_ = *std::move(started);
    // An empty volume has no folder for `keep` yet. That command reports it if this fails.
    if (const config::Sources sources = sources_of(options_); !sources.more_rules.empty()) {
        std::error_code ignored;
        std::filesystem::create_directories(std::filesystem::path(sources.conf_d).parent_path(),
                                            ignored);
        std::ignore = ::mkdir(sources.conf_d.c_str(), 0755) == 0 && sync_parent(sources.conf_d);
    }
    signals_ =
        std::make_unique<boost::asio::signal_set>(runtime_->context(), SIGTERM, SIGINT, SIGHUP);
    wait_for_signal();
    report_dropped_log_lines();
    auto socket = runtime::ControlSocket::open(*runtime_, *this);
    if (!socket) return tl::unexpected(socket.error());
    control_ = *std::move(socket);
    write_metrics();
    return {};
}

void App::report_dropped_log_lines() {
    log_output_.on_resume([this, &loop = runtime_->context()](std::uint64_t lines) {
        boost::asio::post(loop, [this, lines] {
            write(EventKind::LogLinesDropped, {{"lines", std::to_string(lines)}});
        });
    });
}

std::vector<std::string> App::pending_options() {
    return pending_restart_.options(sources_of(options_), loaded_.config);
}

void App::complete(ServiceStatus& status) {
    status.rules_directory = sources_of(options_).conf_d;
    status.domains_origin = loaded_.origin("domains");
    status.log_lines_dropped = log_output_.dropped();
}

void App::write_metrics() {
    const std::string& path = loaded_.config.metrics.file;
    if (path.empty()) return;
    metrics_file_ = std::make_unique<MetricsFile>(
        runtime_->context(),
        path,
        std::chrono::seconds{15},
        [this](auto done) {
            with_metrics(*runtime_, control::MetricsFormat::prometheus, std::move(done));
        },
        [this, path](const Error& error) {
            Event event;
            event.kind = EventKind::MetricsFileFailed;
            event.fields = {{"path", path}, {"reason", error.text()}};
            runtime_->report(std::move(event), path);
        });
}

void App::wait_for_signal() {
    signals_->async_wait([this](error_code error, int signal) {
        if (error) return;
        on_signal(signal);
        if (!stopping_) wait_for_signal();
    });
}

void App::on_signal(int signal) {
    if (signal != SIGHUP) return stop(signal == SIGTERM ? "SIGTERM" : "SIGINT", false);
    const ReloadVerdict verdict = *reload();
    // Nobody waits for the verdict.
    for (const ReloadProblem& problem : verdict.problems) {
        std::string_view text = problem.text;
        if (text.ends_with('\n')) text.remove_suffix(1);
        log(problem.is_error ? LogLevel::error : LogLevel::warning, text);
    }
}

Result<ReloadVerdict> App::reload() {
    notifier_.reloading();
    const ReloadVerdict verdict = carry_out(plan_reload(loaded_, sources_of(options_)));
    runtime_->report(reload_event(verdict));
    notifier_.ready();
    return verdict;
}

ReloadVerdict App::carry_out(ReloadPlan plan) {
    if (!plan.loaded) return std::move(plan.verdict);
    plan.verdict.topics = runtime_->reload(plan.loaded->config);
    loaded_ = *std::move(plan.loaded);
    set_log_level(loaded_.config.log.level);
    return std::move(plan.verdict);
}

void App::stop(std::string_view reason, bool goodbye) {
    if (stopping_) return;
    stopping_ = true;
    notifier_.stopping();
    write(EventKind::Stopping, {{"reason", std::string(reason)}});
    control_->close();
    supervision_.reset();
    trimmer_.reset();
    if (metrics_file_) metrics_file_->close();
    // The signals stay registered: a second SIGTERM is caught, and finds nothing more to do.
    signals_->cancel();
    if (goodbye) {
        runtime_->stop_goodbye();
    } else {
        runtime_->stop();
    }
}

int App::run() {
    if (auto started = start(); !started) {
        log(LogLevel::error, refusal_text(started.error()));
        block_signals();
        return exit_status(started.error().code);
    }
    write(EventKind::Ready,
          {{"version", std::string(version())},
           {"domains", numbers(loaded_.config.domains)},
           {"store", loaded_.config.store.directory},
           {"runtime", loaded_.config.store.runtime_directory},
           {"pid", std::to_string(::getpid())}});
    notifier_.ready();
    supervision_ = std::make_unique<Supervision>(*runtime_, notifier_);
    trimmer_ = std::make_unique<HeapTrimmer>(runtime_->context());
    runtime_->context().run();
    block_signals();
    return exit_status_;
}

}  // namespace

std::string refusal_text(const Error& error) {
    if (error.sys_errno == EROFS) {
        if (!installation().has_unit) return error.text() + "; mount the disk for writing";
        return error.text() +
               "; mount the disk for writing, or let the unit of the daemon write there, as the "
               "example store.conf does";
    }
    std::string text = error.text();
    if (error.code != Errc::permission) return text;
    text +=
        format_advice("; the daemon's user has to own its folders and all files in them ({chown})");
    const bool is_in_home = error.detail.find(" /home/") != std::string::npos ||
                            error.detail.find(" /root/") != std::string::npos;
    if (is_in_home && installation().has_unit) {
        text +=
            "; below /home and /root its unit also needs ProtectHome=no, as the example "
            "store.conf says";
    }
    return text;
}

int run(const Options& options, const config::Loaded& loaded, std::string warnings) {
    prepare_signals();
    OutputThread log_output("durab-log", log_queue_bytes);
    if (!warnings.empty()) log_output.post(stderr_write(std::move(warnings)));
    const EventSink sink(log_output);
    log_to_stderr(log_output, loaded.config.log.level, sink.journal());
    keep_freed_memory();
    return App(options, loaded, log_output, sink).run();
}

}  // namespace durability::daemon
