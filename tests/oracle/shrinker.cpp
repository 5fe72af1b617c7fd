#include "oracle/shrinker.hpp"

#include "oracle/validity.hpp"

#include <algorithm>
#include <map>

namespace oracle {
namespace {

using NewIndices = std::map<std::size_t, std::size_t>;  // by the old index

std::optional<std::size_t> renumbered(std::optional<std::size_t> old, const NewIndices& indices) {
    if (!old || !indices.contains(*old)) return std::nullopt;
    return indices.at(*old);
}

// Removes `count` steps from `first` on, and the later steps that are impossible without them.
Scenario without_steps(const Scenario& whole, std::size_t first, std::size_t count) {
    Scenario rest = whole;
    rest.writers.clear();
    rest.readers.clear();
    rest.operations.clear();
    rest.steps.clear();
    RunState state(whole);
    NewIndices writers;
    NewIndices programs;
    NewIndices readers;
    for (std::size_t index = 0; index < whole.steps.size(); ++index) {
        Step step = whole.steps[index];
        if ((index >= first && index < first + count) || !state.apply(step)) continue;
        const std::size_t old = step.subject;
        if (step.action == Action::operate) {
            step.subject = rest.operations.size();
            Operation& operation = rest.operations.emplace_back(whole.operations[old]);
            operation.writer = writers.at(operation.writer);
        } else if (step.action == Action::start_writer) {
            step.subject = writers[old] = rest.writers.size();
            Writer& writer = rest.writers.emplace_back(whole.writers[old]);
            writer.program = programs.try_emplace(writer.program, step.subject).first->second;
            writer.database = renumbered(writer.database, writers);
        } else if (step.action == Action::start_reader) {
            step.subject = readers[old] = rest.readers.size();
            Reader& reader = rest.readers.emplace_back(whole.readers[old]);
            reader.process = renumbered(reader.process, readers);
        } else if (step.action == Action::delete_writer || step.action == Action::crash_writer) {
            step.subject = writers.at(old);
        }
        rest.steps.push_back(step);
    }
    return rest;
}

template <class Value>
void reset_in_endpoints(Scenario& scenario, Value Endpoint::*field) {
    for (Endpoint& writer : scenario.writers)
        writer.*field = Endpoint{}.*field;
    for (Endpoint& reader : scenario.readers)
        reader.*field = Endpoint{}.*field;
}

class Shrinker {
  public:
    Shrinker(Scenario scenario, const FaultTest& has_fault)
        : best_(std::move(scenario)), has_fault_(has_fault) {}

    Scenario shrink() && {
        for (Scenario before; before != best_;) {
            before = best_;
            simplify_world();
            remove_steps();
            simplify_topic();
            simplify_endpoints();
        }
        return std::move(best_);
    }

  private:
    void attempt(const std::function<void(Scenario&)>& change) {
        Scenario candidate = best_;
        change(candidate);
        if (candidate != best_ && why_invalid(candidate).empty() && has_fault_(candidate))
            best_ = std::move(candidate);
    }

    // Works from the end, because a removal leaves the run before it unchanged.
    void remove_steps() {
        for (std::size_t count = best_.steps.size() / 2; count > 0; count /= 2) {
            for (std::size_t end = best_.steps.size(); end >= count; end -= count)
                attempt([&](Scenario& next) { next = without_steps(next, end - count, count); });
        }
    }

    void simplify_world() {
        attempt([](Scenario& next) { next.is_secured = false; });
        attempt([](Scenario& next) { next.second_daemon = SecondDaemon::none; });
        attempt([](Scenario& next) { next.link_delay = Scenario{}.link_delay; });
        attempt([](Scenario& next) { next.network = Network::clean; });
    }

    void simplify_topic() {
        attempt([](Scenario& next) { next.topic.depth = 1; });
        attempt([](Scenario& next) { next.topic.has_writer_scope = false; });
        attempt([](Scenario& next) { next.topic.has_rule = false; });
        attempt([](Scenario& next) { next.topic.is_on_disk = false; });
        attempt([](Scenario& next) { next.topic.is_by_source = false; });
        attempt([](Scenario& next) { reset_in_endpoints(next, &Endpoint::partitions); });
        attempt([](Scenario& next) {
            next.topic.is_exclusive = false;
            for (Writer& writer : next.writers)
                writer.strength = 0;
        });
        attempt([](Scenario& next) {
            next.topic.has_versions = false;
            reset_in_endpoints(next, &Endpoint::version);
        });
        attempt([](Scenario& next) {
            next.topic.keys = 0;
            for (Operation& operation : next.operations)
                operation.key = 0;
        });
    }

    // All runs of a program keep the same QoS.
    void reset_in_program(std::size_t program, auto field) {
        attempt([&](Scenario& next) {
            for (Writer& writer : next.writers) {
                if (writer.program == program) writer.*field = Writer{}.*field;
            }
        });
    }

    void simplify_endpoints() {
        for (std::size_t program = 0; program < best_.writers.size(); ++program) {
            reset_in_program(program, &Writer::database);
            reset_in_program(program, &Writer::lifespan);
            reset_in_program(program, &Writer::autodispose);
            reset_in_program(program, &Writer::depth);
            reset_in_program(program, &Writer::is_remote);
        }
        for (std::size_t index = 0; index < best_.readers.size(); ++index) {
            attempt([&](Scenario& next) { next.readers[index].durability = Reader{}.durability; });
            attempt([&](Scenario& next) { next.readers[index].depth = 1; });
            attempt([&](Scenario& next) { next.readers[index].process.reset(); });
            attempt([&](Scenario& next) { next.readers[index].is_remote = false; });
        }
    }

    Scenario best_;
    const FaultTest& has_fault_;
};

}  // namespace

Scenario shrink(Scenario scenario, const FaultTest& has_fault) {
    // A shorter scenario could show a fault only because the daemon has not finished.
    scenario.until = std::max(scenario.until, scenario.steps.back().at);
    return Shrinker(std::move(scenario), has_fault).shrink();
}

}  // namespace oracle
