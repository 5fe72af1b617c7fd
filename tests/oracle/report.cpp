#include "oracle/report.hpp"

#include "oracle/scenario_text.hpp"

#include <algorithm>
#include <array>
#include <iomanip>
#include <set>
#include <sstream>
#include <tuple>

namespace oracle {
namespace {

template <class Enum, class... Names>
std::string_view pick(Enum value, Names... names) {
    return std::array{std::string_view{names}...}.at(static_cast<std::size_t>(value));
}

std::string seconds(Time time) {
    if (time >= never) return "never";
    std::ostringstream out;
    out << std::fixed << std::setprecision(4) << std::chrono::duration<double>(time).count();
    return out.str();
}

// Stock peers take their steps later than planned.
Time time_of(const Step& step, const Outcome& outcome) {
    switch (step.action) {
        case Action::operate:
            return outcome.operations[step.subject].written;
        case Action::start_writer:
            return outcome.writers[step.subject].life.from;
        case Action::delete_writer:
        case Action::crash_writer:
            return outcome.writers[step.subject].life.to;
        case Action::start_reader:
            return outcome.readers[step.subject].started;
        default:
            return step.at;
    }
}

void print_step(std::ostream& out,
                const Scenario& scenario,
                const Outcome& outcome,
                const Step& step) {
    out << seconds(time_of(step, outcome)) << ' ' << to_text(scenario, step);
    if (step.action == Action::operate)
        out << "  #" << step.subject << ", received "
            << seconds(outcome.operations[step.subject].received);
    out << '\n';
}

// Samples of one sender that arrive together share a heading.
void print_samples(std::ostream& out, const std::vector<Sample>& samples) {
    const Sample* heading = nullptr;
    for (const Sample& sample : samples) {
        if (heading == nullptr || heading->sender != sample.sender ||
            sample.at - heading->at > std::chrono::milliseconds{300}) {
            heading = &sample;
            out << " [" << pick(sample.sender, "writer ", "daemon ", "") << seconds(sample.at)
                << ']';
        }
        out << ' ' << sample.operation << (sample.is_autodispose ? "x" : "");
    }
    out << '\n';
}

std::string line_of(const Finding& finding) {
    std::ostringstream out;
    out << (finding.reader ? "r" + std::to_string(*finding.reader) : "store") << ": "
        << name(finding.flaw) << " #" << finding.operation << ": " << name(finding.cause) << '\n';
    return out.str();
}

}  // namespace

std::string_view name(Flaw flaw) {
    return pick(flaw,
                "harm",
                "stale final value",
                "no final value",
                "KEEP_ALL hole",
                "miss",
                "inversion",
                "duplicate",
                "forbidden sample",
                "not received",
                "not stored",
                "stored too much");
}

std::string_view name(Cause cause) {
    return pick(
        cause,
        "FAULT",
        "the daemon never received the sample",
        "the writer sent it to the matched reader, and gave up before a repair",
        "a live writer's older value came last",
        "the daemon received two writers' samples in that order",
        "a live writer owns the instance at the reader",
        "the store may have a gap, and the status does not say complete",
        "not known to come from the daemon",
        "the daemon could not tell yet that the writer was not confined",
        "the daemon sent it for a writer that had just ended or unregistered",
        "the daemon could not know yet that the reader had the newer one",
        "the reader need not understand another vendor's dispose, so both are sent",
        "a history is sent behind live samples",
        "the daemon had not heard of the newer value's writer",
        "the newer value was lost in an outage that is too short to notice",
        "a fault came in the middle of a join",
        "the reader of a log gets it whole, whatever the store lacks",
        "the writer may have dropped it before it discovered the reader",
        "the writer ended before it need have discovered the reader",
        "the newest value is repeated, because an older one may have followed it",
        "the daemon or the link was down",
        "an outage came before the reader's acknowledgement",
        "a second outage came while the sample waited, unacknowledged, for an earlier owner",
        "a power cut may have taken the reader's progress record",
        "either of two daemons may serve the reader after an outage",
        "the readers of one Cyclone DDS process share their position in a writer's history");
}

std::string faults(const Findings& findings) {
    std::string text;
    for (const Finding& finding : findings) {
        if (finding.is_fault()) text += line_of(finding);
    }
    return text;
}

std::string trace(const Scenario& scenario, const Outcome& outcome, const Findings& findings) {
    std::ostringstream out;
    out << heading_of(scenario);
    for (const Step& step : scenario.steps)
        print_step(out, scenario, outcome, step);
    for (std::size_t reader = 0; reader < outcome.readers.size(); ++reader) {
        out << 'r' << reader << ':';
        for (const int key : outcome.readers[reader].disposed.value_or(std::set<int>{}))
            out << " (" << key << " is disposed)";
        print_samples(out, outcome.readers[reader].samples);
    }
    for (std::size_t daemon = 0; daemon < outcome.stores.size(); ++daemon) {
        for (const auto& group : outcome.stores[daemon])
            print_samples(out << (daemon == 0 ? "store:" : "second store:"), group);
    }
    std::set<std::tuple<Flaw, Cause, std::optional<std::size_t>>> shown;
    for (const Finding& finding : findings) {
        const bool is_first = shown.emplace(finding.flaw, finding.cause, finding.reader).second;
        if (finding.is_fault() || is_first) out << line_of(finding);
    }
    return out.str();
}

}  // namespace oracle
