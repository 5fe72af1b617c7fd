#include "curves.hpp"

#include "checksum.hpp"
#include "late_crowd.hpp"
#include "numbers.hpp"
#include "rows.hpp"
#include "stream.hpp"
#include "world.hpp"

#include "base/clock.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <stdexcept>

namespace durability::bench {
namespace {

constexpr std::uint32_t sample_size = 100;
// What is written to see what ingest costs: about half a second at full speed.
constexpr std::uint32_t probe_samples = 100'000;
// Of a late reader beside others.
constexpr std::uint32_t short_history = 1'000;
// Over all topics, so that each of 2,000 has ten.
constexpr std::uint32_t shared_samples = 20'000;
// Sent before the acknowledgements are waited for: no more than sockets hold.
constexpr std::uint32_t window_samples = 500;

double resident_mib(const test::Process& process) {
    return need_resident_kib(process) / 1024;
}

double microseconds(double rate) {
    return 1e6 / rate;
}

// Ends the daemon and starts it again. The reference is a program that reads the same bytes.
void restart(World& world, Figures& ours, Figures& reference) {
    world.stop_daemon();
    reference.ready_ms = read_and_checksum(world.state_directory()).seconds * 1e3;
    ours.ready_ms = world.start_daemon() * 1e3;
}

void measure_living_writer(const Settings& settings, std::uint32_t samples, Figures& reference) {
    const World world(settings.directory);
    const auto living = world.living_writer(Vendor::cyclone, samples, sample_size);
    reference.resident_mib = resident_mib(*living);
    if (const auto read = world.join_living(Vendor::cyclone, samples))
        reference.join_ms = read->joined_ms;
}

void with_samples(const Settings& settings, Point& point) {
    const Stream next{settings.samples(probe_samples), sample_size};
    point.reference.ingest_us = microseconds(into_stock_reader(settings, next));
    measure_living_writer(settings, point.at, point.reference);

    World world(settings.directory);
    world.start_daemon();
    std::ignore = into_daemon(world, {point.at, sample_size});
    world.need_retained(point.at);
    point.ours.resident_mib = resident_mib(world.daemon());
    point.ours.join_ms = world.join_late(Vendor::cyclone, point.at).joined_ms;
    restart(world, point.ours, point.reference);
    point.ours.ingest_us = microseconds(into_daemon(world, next));
    world.need_retained(std::uint64_t{point.at} + next.count);
    world.stop_daemon();
}

// One application with a writer of each topic, one after the other with a reader of each.
class ManyTopics {
  public:
    ManyTopics(const World& world, std::uint32_t topics, std::uint32_t samples)
        : peers_(standard_port_base, 0, world.domain()),
          topics_(topics),
          each_(std::max(samples / topics, 2U)) {}

    void start_writers() {
        talker_ = &peers_.start(vendor::eclipse);
        for (std::uint32_t i = 0; i < topics_; ++i)
            writers_.push_back(&talker_->create_writer(choice(i), system_now()));
    }

    // Microseconds for each sample until it is acknowledged, flat out. The first one of each topic
    // is not measured: a new writer waits until it has met its readers.
    double write_all() {
        need("every writer is known", [&] {
            return std::ranges::all_of(writers_,
                                       [](const auto* writer) { return writer->matched() > 0; });
        });
        std::ignore = write(topics_);
        const std::uint32_t rest = topics_ * (each_ - 1);
        return write(rest) * 1e3 / rest;
    }

    void end_writers() {
        peers_.end(*talker_);
        writers_.clear();
    }

    // Another application.
    std::vector<const test::AppReader*> start_readers() {
        test::Application& listener = peers_.start(vendor::eclipse);
        std::vector<const test::AppReader*> readers;
        for (std::uint32_t i = 0; i < topics_; ++i)
            readers.push_back(&listener.create_reader(choice(i), system_now()));
        return readers;
    }

    // Milliseconds until another application has read every topic.
    double join() {
        const auto started = Clock::now();
        auto waiting = start_readers();
        need("a late reader has all samples", [&] {
            std::erase_if(waiting, [&](const auto* reader) { return reader->count() >= each_; });
            return waiting.empty();
        });
        return since(started);
    }

  private:
    static test::EndpointChoice choice(std::uint32_t index) {
        test::EndpointChoice choice;
        choice.topic = fmt::format("bench/{}", index);
        return choice;
    }
    static double since(Clock::time_point started) {
        return std::chrono::duration<double, std::milli>(Clock::now() - started).count();
    }
    // One sample in each topic in turn; milliseconds until all are acknowledged.
    double write(std::uint32_t count) {
        const auto started = Clock::now();
        for (std::uint32_t sent = 0; sent < count;) {
            const std::uint32_t first = sent;
            for (; sent < std::min(first + window_samples, count); ++sent)
                talker_->write(*writers_[sent % topics_], system_now(), sample_size);
            need("samples are acknowledged", [&] {
                for (std::uint32_t i = first; i < std::min(sent, first + topics_); ++i) {
                    if (!writers_[i % topics_]->all_acknowledged()) return false;
                }
                return true;
            });
        }
        return since(started);
    }
    void need(std::string_view what, const std::function<bool()>& done) {
        if (!peers_.run_until(done, patience))
            throw std::runtime_error(fmt::format("waited in vain: {}", what));
    }

    test::Peers peers_;
    std::uint32_t topics_;
    std::uint32_t each_;
    test::Application* talker_{nullptr};
    std::vector<test::ModelWriter*> writers_;
};

void with_topics(const Settings& settings, Point& point) {
    const std::uint32_t samples = settings.samples(shared_samples);
    {
        // The same applications, without a daemon.
        const World world(settings.directory);
        ManyTopics applications(world, point.at, samples);
        applications.start_writers();
        applications.start_readers();
        point.reference.ingest_us = applications.write_all();
        point.reference.join_ms = applications.join();
    }
    World world(settings.directory);
    world.start_daemon();
    ManyTopics applications(world, point.at, samples);
    applications.start_writers();
    point.ours.ingest_us = applications.write_all();
    point.ours.resident_mib = resident_mib(world.daemon());
    applications.end_writers();
    point.ours.join_ms = applications.join();
    restart(world, point.ours, point.reference);
    world.stop_daemon();
}

void with_readers(const Settings& settings, Point& point) {
    const std::uint32_t samples = settings.samples(short_history);
    const Stream beside{settings.samples(probe_samples), sample_size, false, false, "beside"};
    point.reference.ingest_us = microseconds(into_stock_reader(settings, beside));
    {
        const World world(settings.directory);
        const auto living = world.living_writer(Vendor::cyclone, samples, sample_size);
        LateCrowd crowd(world, point.at);
        point.reference.join_ms = crowd.join(samples);
        point.reference.resident_mib = resident_mib(*living);
    }
    World world(settings.directory);
    world.start_daemon();
    std::ignore = into_daemon(world, {samples, sample_size});
    LateCrowd crowd(world, point.at);
    point.ours.join_ms = crowd.join(samples);
    point.ours.resident_mib = resident_mib(world.daemon());
    crowd.rest_while([&] {
        restart(world, point.ours, point.reference);
        point.ours.ingest_us = microseconds(into_daemon(world, beside));
    });
    world.stop_daemon();
}

Figures medians(const std::vector<Figures>& runs) {
    Figures result;
    for (const Measure& one : measures) {
        std::vector<double> values;
        for (const Figures& run : runs) {
            if (const auto& value = run.*one.value) values.push_back(*value);
        }
        // What failed in one run is no figure.
        if (values.size() == runs.size()) result.*one.value = median(values);
    }
    return result;
}

using Measurement = std::function<void(const Settings&, Point&)>;

Point measure_point(const Settings& settings, std::uint32_t at, const Measurement& measurement) {
    std::vector<Figures> ours;
    std::vector<Figures> reference;
    for (std::size_t i = 0; i < settings.runs; ++i) {
        Point point{at, {}, {}};
        measurement(settings, point);
        ours.push_back(point.ours);
        reference.push_back(point.reference);
    }
    return {at, medians(ours), medians(reference)};
}

// What was measured before a failure is kept.
Curve measure(const Settings& settings,
              Curve curve,
              std::vector<std::uint32_t> places,
              const Measurement& measurement) {
    for (std::uint32_t& at : places)
        at = settings.samples(at);
    places.erase(std::unique(places.begin(), places.end()), places.end());
    for (const std::uint32_t at : places) {
        try {
            curve.points.push_back(measure_point(settings, at, measurement));
        } catch (const std::exception& error) {
            curve.failure = fmt::format("{} {}: {}", grouped(at), curve.axis, error.what());
            break;
        }
        if (settings.verbose) say(fmt::format("  {} {}", grouped(at), curve.axis));
    }
    return curve;
}

}  // namespace

Lines many_topics(const Settings& settings) {
    const Point point = measure_point(settings, settings.samples(2'000), with_topics);
    const double theirs = point.reference.join_ms.value();
    const double ours = point.ours.join_ms.value();
    return {{"R9",
             fmt::format("late join to {} topics", grouped(point.at)),
             fmt::format("live writers {:.0f} ms", theirs),
             fmt::format("{:.0f} ms", ours),
             fmt::format("{:.2f}", theirs / ours),
             "no longer",
             at_most(ours, theirs)}};
}

Lines many_readers(const Settings& settings) {
    constexpr double target = 4.5;
    const Point few = measure_point(settings, settings.samples(50), with_readers);
    const Point many = measure_point(settings, settings.samples(200), with_readers);
    const double theirs = many.reference.join_ms.value();
    const double ours = many.ours.join_ms.value();
    const double growth = ours / few.ours.join_ms.value();
    const auto text = [](double time, double factor) {
        return fmt::format("{:.0f} ms, {:.1f} times as long", time, factor);
    };
    return {{"R10",
             fmt::format("{} late readers at once, against {}", many.at, few.at),
             "live Cyclone writer " + text(theirs, theirs / few.reference.join_ms.value()),
             text(ours, growth),
             fmt::format("{:.2f}", theirs / ours),
             fmt::format("{} times as long at most", target),
             at_most(growth, target)}};
}

Curve curve_of_samples(const Settings& settings) {
    std::vector<std::uint32_t> places;
    for (std::uint32_t at = 1'000; at <= settings.largest; at *= 10)
        places.push_back(at);
    return measure(
        settings,
        {"C1",
         "retained samples",
         fmt::format("One topic, {} B a sample. Ingest: the next {} samples.",
                     sample_size,
                     grouped(settings.samples(probe_samples))),
         "Ingest: a Cyclone reader. Join and memory: Cyclone's own living writer. Start: "
         "reading and checksumming the same files"},
        places,
        with_samples);
}

Curve curve_of_topics(const Settings& settings) {
    return measure(settings,
                   {"C2",
                    "topics",
                    fmt::format("{} samples of {} B over all topics, one application that writes, "
                                "and one that reads.",
                                grouped(settings.samples(shared_samples)),
                                sample_size),
                    "Ingest and join: the same applications without a daemon. Start: reading and "
                    "checksumming the same files"},
                   {1, 10, 100, 1'000, 2'000},
                   with_topics);
}

Curve curve_of_readers(const Settings& settings) {
    return measure(
        settings,
        {"C3",
         "late readers",
         fmt::format("One topic, {} samples of {} B. Ingest: {} samples of another topic "
                     "while the readers are there.",
                     grouped(settings.samples(short_history)),
                     sample_size,
                     grouped(settings.samples(probe_samples))),
         "Ingest: a Cyclone reader, and no others. Join and memory: Cyclone's own living "
         "writer. Start: reading and checksumming the same files"},
        {1, 10, 50, 200},
        with_readers);
}

}  // namespace durability::bench
