#include "control/metrics.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::control {
namespace {

enum class Kind : std::uint8_t {
    gauge,
    counter,
    histogram,
    info
};

using Label = std::pair<std::string_view, std::string>;
using Labels = std::vector<Label>;

// A label's value as both formats quote it. Names that a terminal or a parser might stumble over
// are shown escaped, as everywhere.
std::string quoted(const std::string& text) {
    const auto with_backslashes = [](const std::string& value) {
        std::string out;
        for (const char c : value) {
            if (c == '"' || c == '\\') out += '\\';
            out += c;
        }
        return out;
    };
    // printable() escapes quotes and backslashes as the formats do.
    const std::string shown = printable(text, 4'096);
    return '"' + (shown == with_backslashes(text) ? shown : with_backslashes(shown)) + '"';
}

std::string label_text(const Labels& labels) {
    std::string text;
    for (const auto& [name, value] : labels)
        text += fmt::format("{}{}={}", text.empty() ? "" : ",", name, quoted(value));
    return text;
}

// With a point in it, as OpenMetrics wants the bounds of buckets.
std::string number(double value) {
    std::string text = fmt::format("{}", value);
    if (text.find_first_of(".e") == std::string::npos) text += ".0";
    return text;
}

double seconds(std::chrono::nanoseconds duration) {
    return std::chrono::duration<double>(duration).count();
}

// One page. A family is begun, filled and ended before the next one.
class Page {
  public:
    Page(CounterMemory& counters, MetricsFormat format) : counters_(counters), format_(format) {}

    void begin(std::string_view name, Kind kind, std::string_view help) {
        end();
        name_ = fmt::format("durabilityd_{}", name);
        kind_ = kind;
        help_ = help;
    }
    // Two rows of the same labels are one: names that are shown alike must not be given twice.
    void add(const Labels& labels, std::uint64_t value) { rows_[label_text(labels)] += value; }
    void add_seconds(std::chrono::nanoseconds value) { texts_[""] = number(seconds(value)); }
    void add_histogram(const Labels& labels, const DurationHistogram& histogram) {
        histograms_[label_text(labels)] = histogram;
    }
    std::string take() {
        end();
        if (format_ == MetricsFormat::openmetrics) text_ += "# EOF\n";
        return std::move(text_);
    }

  private:
    // What the samples of the family are called beside its name.
    [[nodiscard]] std::string_view suffix() const {
        if (kind_ == Kind::counter) return "_total";
        return kind_ == Kind::info ? "_info" : "";
    }
    [[nodiscard]] std::string_view type() const {
        switch (kind_) {
            case Kind::gauge:
                return "gauge";
            case Kind::counter:
                return "counter";
            case Kind::histogram:
                return "histogram";
            case Kind::info:
                return format_ == MetricsFormat::openmetrics ? "info" : "gauge";
        }
        return "?";
    }
    void end() {
        if (name_.empty()) return;
        // OpenMetrics names the family, the older format its samples.
        const std::string shown =
            format_ == MetricsFormat::openmetrics ? name_ : fmt::format("{}{}", name_, suffix());
        text_ += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", shown, help_, type());
        for (const auto& [labels, value] : rows_) {
            const std::string sample = sample_name(suffix(), labels);
            line(sample,
                 std::to_string(kind_ == Kind::counter ? counters_.value(sample, value) : value));
        }
        for (const auto& [labels, value] : texts_)
            line(sample_name(suffix(), labels), value);
        for (const auto& [labels, histogram] : histograms_)
            put(labels, histogram);
        rows_.clear();
        texts_.clear();
        histograms_.clear();
        name_.clear();
    }
    [[nodiscard]] std::string sample_name(std::string_view ending,
                                          const std::string& labels) const {
        return labels.empty() ? fmt::format("{}{}", name_, ending)
                              : fmt::format("{}{}{{{}}}", name_, ending, labels);
    }
    void line(std::string_view sample, std::string_view value) {
        text_ += fmt::format("{} {}\n", sample, value);
    }
    void put(const std::string& labels, const DurationHistogram& histogram) {
        const std::string comma = labels.empty() ? "" : ",";
        std::uint64_t sum = 0;
        const auto bucket = [&](std::uint64_t count, const std::string& bound) {
            const std::string sample =
                sample_name("_bucket", fmt::format("{}{}le=\"{}\"", labels, comma, bound));
            // Each of them goes on by itself, so that none is ever above the one behind it.
            sum += counters_.value(sample, count);
            line(sample, std::to_string(sum));
        };
        for (std::size_t i = 0; i < DurationHistogram::bounds.size(); ++i)
            bucket(histogram.counts[i], number(seconds(DurationHistogram::bounds[i])));
        bucket(histogram.counts.back(), "+Inf");
        const std::string total = sample_name("_sum", labels);
        const auto nanoseconds =
            counters_.value(total, static_cast<std::uint64_t>(histogram.sum.count()));
        line(total,
             number(seconds(std::chrono::nanoseconds(static_cast<std::int64_t>(nanoseconds)))));
        line(sample_name("_count", labels), std::to_string(sum));
    }

    CounterMemory& counters_;
    MetricsFormat format_;
    std::string text_;
    std::string name_;
    Kind kind_{Kind::gauge};
    std::string_view help_;
    std::map<std::string, std::uint64_t> rows_;
    std::map<std::string, std::string> texts_;
    std::map<std::string, DurationHistogram> histograms_;
};

Label of_domain(const DomainStatus& domain) {
    return {"domain", std::to_string(domain.domain)};
}

struct TopicFigure {
    std::string_view name;
    Kind kind;
    std::string_view help;
    std::uint64_t TopicStatus::*value;
};
constexpr std::array topic_figures{
    TopicFigure{"samples_stored", Kind::counter, "Samples stored.", &TopicStatus::stored},
    TopicFigure{"samples_duplicate",
                Kind::counter,
                "Duplicate samples received.",
                &TopicStatus::duplicates},
    TopicFigure{
        "samples_evicted", Kind::counter, "Samples evicted by newer ones.", &TopicStatus::evicted},
    TopicFigure{
        "samples_replayed", Kind::counter, "Samples sent to late readers.", &TopicStatus::replayed},
    TopicFigure{"samples_resent",
                Kind::counter,
                "Samples sent to a reader that may have had them already.",
                &TopicStatus::resent},
    TopicFigure{"retained_samples", Kind::gauge, "Samples kept.", &TopicStatus::retained_samples},
    TopicFigure{"retained_bytes",
                Kind::gauge,
                "Payload bytes of the samples kept.",
                &TopicStatus::retained_bytes},
    TopicFigure{
        "instances", Kind::gauge, "Instances with a retained sample.", &TopicStatus::instances},
    TopicFigure{"disk_written_bytes",
                Kind::counter,
                "Estimated bytes written to the block device.",
                &TopicStatus::disk_written},
    TopicFigure{"disk_written_per_day_bytes",
                Kind::gauge,
                "Estimated bytes written to the block device in a day.",
                &TopicStatus::disk_written_per_day},
};

void put_topics(const ServiceStatus& status, Page& page) {
    for (const TopicFigure& figure : topic_figures) {
        page.begin(figure.name, figure.kind, figure.help);
        for (const DomainStatus& domain : status.domains) {
            for (const TopicStatus& topic : domain.topics)
                page.add({of_domain(domain), {"topic", topic.topic}}, topic.*figure.value);
        }
    }
    page.begin("samples_refused", Kind::counter, "Samples that a limit refused.");
    for (const DomainStatus& domain : status.domains) {
        for (const TopicStatus& topic : domain.topics) {
            for (const LimitCount& refused : topic.refused) {
                page.add({of_domain(domain), {"topic", topic.topic}, {"limit", refused.limit}},
                         refused.samples);
            }
        }
    }
}

struct DomainFigure {
    std::string_view name;
    Kind kind;
    std::string_view help;
    std::uint64_t DomainStatus::*value;
};
constexpr std::array domain_figures{
    DomainFigure{"participants",
                 Kind::gauge,
                 "Remote participants discovered.",
                 &DomainStatus::participants},
    DomainFigure{"malformed", Kind::counter, "Malformed datagrams.", &DomainStatus::malformed},
    DomainFigure{"datagrams_dropped",
                 Kind::counter,
                 "Outgoing datagrams that did not fit a send buffer.",
                 &DomainStatus::datagrams_dropped},
    DomainFigure{"store_queue_depth",
                 Kind::gauge,
                 "Commands that wait for the store.",
                 &DomainStatus::queue_depth},
    DomainFigure{"store_unsynced_samples",
                 Kind::gauge,
                 "Samples received that a power cut would lose.",
                 &DomainStatus::unsynced},
    DomainFigure{"store_open_files", Kind::gauge, "Open log files.", &DomainStatus::open_files},
    DomainFigure{
        "store_sync_failures", Kind::counter, "Failed syncs.", &DomainStatus::failed_syncs},
    DomainFigure{"store_compactions", Kind::counter, "Logs compacted.", &DomainStatus::compactions},
};

// Every state is given, also where it is nobody's: a figure that comes and goes is hard to watch.
template <class Rows, class StateOf>
void put_states(Page& page,
                const DomainStatus& domain,
                std::initializer_list<std::string_view> states,
                const Rows& rows,
                StateOf state) {
    for (const std::string_view one : states) {
        const auto count = std::count_if(
            rows.begin(), rows.end(), [&](const auto& row) { return state(row) == one; });
        page.add({of_domain(domain), {"state", std::string(one)}},
                 static_cast<std::uint64_t>(count));
    }
}

void put_limits(const ServiceStatus& status, Page& page) {
    const auto put = [&](std::string_view name, Kind kind, std::string_view help, auto value) {
        page.begin(name, kind, help);
        for (const DomainStatus& domain : status.domains) {
            for (const LimitStatus& limit : domain.limits) {
                if (const std::optional<std::uint64_t> figure = value(limit))
                    page.add({of_domain(domain), {"limit", limit.limit}}, *figure);
            }
        }
    };
    using Figure = std::optional<std::uint64_t>;
    put("limit", Kind::gauge, "What a limit allows.", [](const LimitStatus& limit) {
        return limit.use ? Figure(limit.allowed) : Figure();
    });
    put("limit_used", Kind::gauge, "How much of a limit is used.", [](const LimitStatus& limit) {
        return limit.use ? Figure(limit.use->now) : Figure();
    });
    put("limit_refusals",
        Kind::counter,
        "How often a limit refused something.",
        [](const LimitStatus& limit) { return Figure(limit.refused); });
}

void put_discovery_servers(const ServiceStatus& status, Page& page) {
    const auto put = [&](std::string_view name, std::string_view help, auto value) {
        page.begin(name, Kind::gauge, help);
        for (const DomainStatus& domain : status.domains) {
            for (const DiscoveryServerStatus& server : domain.discovery_servers)
                page.add({of_domain(domain), {"server", server.address}},
                         static_cast<std::uint64_t>(server.*value));
        }
    };
    put("discovery_server_connected",
        "Whether a discovery server answers.",
        &DiscoveryServerStatus::connected);
    put("discovery_server_participants",
        "Clients that a discovery server has announced.",
        &DiscoveryServerStatus::participants);
}

struct BackupFigure {
    std::string_view name;
    std::string_view help;
    std::optional<std::uint64_t> (*value)(const BackupStatus&);
};
using OptionalFigure = std::optional<std::uint64_t>;

constexpr std::array backup_figures{
    BackupFigure{"fleet_link_up",
                 "Whether the fleet link runs and is connected.",
                 [](const BackupStatus& one) { return OptionalFigure(one.down_reason.empty()); }},
    BackupFigure{"fleet_backup_age_seconds",
                 "Time since the fleet's server last got a state.",
                 [](const BackupStatus& one) {
                     return one.age ? OptionalFigure(*one.age / std::chrono::seconds{1})
                                    : OptionalFigure();
                 }},
    BackupFigure{"fleet_unsent_topics",
                 "Topics whose current state the fleet's server lacks.",
                 [](const BackupStatus& one) { return OptionalFigure(one.unsent.size()); }},
    BackupFigure{"fleet_outdated_topics",
                 "Topics of the site whose newest state this computer lacks.",
                 [](const BackupStatus& one) { return OptionalFigure(one.site.outdated); }},
    BackupFigure{"fleet_problems",
                 "Lasting problems of the fleet link.",
                 [](const BackupStatus& one) { return OptionalFigure(one.problems.size()); }}};

void put_disk_and_backup(const ServiceStatus& status, Page& page) {
    page.begin("store_free_bytes", Kind::gauge, "Free bytes on the file system of the store.");
    for (const DomainStatus& domain : status.domains) {
        if (domain.disk_space) page.add({of_domain(domain)}, domain.disk_space->free);
    }
    page.begin("versions_damaged", Kind::gauge, "Versions and pins that cannot be read.");
    for (const DomainStatus& domain : status.domains)
        page.add({of_domain(domain)}, domain.damaged_versions.size());
    for (const BackupFigure& figure : backup_figures) {
        page.begin(figure.name, Kind::gauge, figure.help);
        for (const DomainStatus& domain : status.domains) {
            const auto value = domain.backup ? figure.value(*domain.backup) : std::nullopt;
            if (value) page.add({of_domain(domain)}, *value);
        }
    }
}

void put_domains(const ServiceStatus& status, Page& page) {
    for (const DomainFigure& figure : domain_figures) {
        page.begin(figure.name, figure.kind, figure.help);
        for (const DomainStatus& domain : status.domains)
            page.add({of_domain(domain)}, domain.*figure.value);
    }
    page.begin("datagrams", Kind::counter, "Datagrams received and sent.");
    for (const DomainStatus& domain : status.domains) {
        page.add({of_domain(domain), {"direction", "received"}}, domain.datagrams_received);
        page.add({of_domain(domain), {"direction", "sent"}}, domain.datagrams_sent);
    }
    put_limits(status, page);
    page.begin("store_bytes", Kind::gauge, "Bytes of the files of the store.");
    for (const DomainStatus& domain : status.domains) {
        page.add({of_domain(domain), {"storage", "disk"}}, domain.disk_bytes);
        page.add({of_domain(domain), {"storage", "memory"}}, domain.memory_bytes);
    }
    page.begin("topics", Kind::gauge, "Retained topics, by state.");
    for (const DomainStatus& domain : status.domains) {
        for (std::size_t i = 0; i < topic_state_count; ++i) {
            const auto state = static_cast<TopicState>(i);
            const auto& topics = state == TopicState::not_kept ? domain.not_kept : domain.topics;
            const auto count = std::ranges::count(topics, state, &TopicStatus::state);
            page.add({of_domain(domain), {"state", std::string(name(state))}},
                     static_cast<std::uint64_t>(count));
        }
    }
    page.begin("writers", Kind::gauge, "Recorded writers, by state.");
    for (const DomainStatus& domain : status.domains)
        put_states(page,
                   domain,
                   {"alive", "away", "retired"},
                   domain.writers,
                   std::mem_fn(&WriterStatus::state));
    page.begin("readers", Kind::gauge, "Readers of served topics, by state.");
    for (const DomainStatus& domain : status.domains) {
        put_states(page,
                   domain,
                   {"waiting",
                    "replaying",
                    "stalled",
                    "complete",
                    "unconfirmed",
                    "incomplete",
                    "unserved"},
                   domain.readers,
                   [](const ReaderStatus& reader) { return reader.state; });
    }
    page.begin("store_sync_seconds", Kind::histogram, "How long the disk took to sync.");
    for (const DomainStatus& domain : status.domains)
        page.add_histogram({of_domain(domain)}, domain.sync_times);
}

}  // namespace

std::uint64_t CounterMemory::value(const std::string& counter, std::uint64_t current) {
    auto found = known_.find(counter);
    if (found == known_.end()) {
        if (known_.size() >= most) return current;
        found = known_.try_emplace(counter).first;
    }
    Known& known = found->second;
    if (current < known.last) known.before += known.last;
    known.last = current;
    return known.before + current;
}

std::string metrics_text(const ServiceStatus& status,
                         CounterMemory& counters,
                         MetricsFormat format) {
    Page page(counters, format);
    page.begin("build", Kind::info, "The version of the daemon.");
    page.add({{"version", status.version}}, 1);
    page.begin("start_time_seconds", Kind::gauge, "When the daemon started, since 1970.");
    page.add_seconds(status.started);
    page.begin("recovery_seconds", Kind::gauge, "Duration of the startup recovery.");
    page.add_seconds(status.recovery);
    page.begin("config_reload_success", Kind::gauge, "Whether the last reload succeeded.");
    page.add({}, status.config_in_force ? 1 : 0);
    page.begin("events", Kind::counter, "Events, including suppressed ones.");
    for (const auto& [event, count] : status.events)
        page.add({{"event", event}}, count);
    page.begin(
        "log_lines_dropped", Kind::counter, "Log lines dropped because the log was too slow.");
    page.add({}, status.log_lines_dropped);
    put_domains(status, page);
    put_disk_and_backup(status, page);
    put_discovery_servers(status, page);
    put_topics(status, page);
    return page.take();
}

}  // namespace durability::control
