#include "stream.hpp"

#include <fmt/format.h>

namespace durability::bench {
namespace {

std::unique_ptr<test::Process> start_reader(const World& world, const Stream& stream) {
    return world.subscriber(
        Vendor::cyclone,
        {"--topic", stream.topic, "--expect", std::to_string(stream.count), "--settle", "0"});
}

// The first sample is not measured: how long a new writer waits until the daemon acknowledges it is
// a matter of who it is to meet, not of speed.
double write_all(const World& world, const Stream& stream) {
    // PERSISTENT has the daemon store it on disk, and to Cyclone it is no history to keep for
    // itself.
    Words options{"--topic",
                  stream.topic,
                  "--durability",
                  "persistent",
                  "--count",
                  "1",
                  "--size",
                  std::to_string(stream.size),
                  "--wait-matched",
                  stream.beside_reader ? "2" : "1",
                  "--timeout",
                  std::to_string(std::chrono::seconds(patience).count())};
    if (stream.batched) options.emplace_back("--batch");
    const auto writer = world.publisher(Vendor::cyclone, options);
    need_line(*writer, "BENCH ");
    const std::uint32_t rest = stream.count - 1;
    const auto started = Clock::now();
    writer->write_line(fmt::format("write {}", rest));
    writer->write_line("wait_acks");
    need_line(*writer, fmt::format("ACKED {}", stream.count));
    const double seconds = std::chrono::duration<double>(Clock::now() - started).count();
    writer->write_line("exit");
    need_end(*writer);
    return rest / seconds;
}

void need_all(test::Process& reader, const Stream& stream) {
    need_end(reader);
    std::ignore = reading(reader, stream.count);
}

}  // namespace

double into_stock_reader(const Settings& settings, const Stream& stream) {
    const World world(settings.directory, {.secured = stream.secured});
    const auto reader = start_reader(world, stream);
    const auto other = stream.beside_reader ? start_reader(world, stream) : nullptr;
    const double rate = write_all(world, stream);
    need_all(*reader, stream);
    if (other) need_all(*other, stream);
    return rate;
}

double into_daemon(const World& world, const Stream& stream) {
    const auto other = stream.beside_reader ? start_reader(world, stream) : nullptr;
    const double rate = write_all(world, stream);
    if (other) need_all(*other, stream);
    return rate;
}

}  // namespace durability::bench
