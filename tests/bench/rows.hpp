// The rows of the performance table, one function each; main.cpp has the list.
#pragma once

#include "report.hpp"
#include "settings.hpp"

namespace durability::bench {

// A Cyclone DDS writer flat out, a stock reader against the daemon: samples acknowledged a second.
// Then the same with the writer's batching, with large samples, and beside a stock reader.
[[nodiscard]] Lines ingest(const Settings& settings);
[[nodiscard]] Lines ingest_batched(const Settings& settings);
[[nodiscard]] Lines ingest_large(const Settings& settings);
[[nodiscard]] Lines ingest_beside_reader(const Settings& settings);
// With DDS Security and the governance of SROS 2, against a secured stock reader.
[[nodiscard]] Lines ingest_secured(const Settings& settings);
// Against Fast DDS with its own persistence.
[[nodiscard]] Lines ingest_durable(const Settings& settings);
// Late readers whose writer has gone, against the same vendor's own living writer.
[[nodiscard]] Lines late_join_cyclone(const Settings& settings);
[[nodiscard]] Lines late_join_fastdds(const Settings& settings);
// Four at once, and a hundred. The first part is a row of late_join_rows.cpp.
[[nodiscard]] Lines late_join_many(const Settings& settings);
[[nodiscard]] Lines late_join_four(const Settings& settings);
// From process start to serving again, against reading and checksumming the same bytes.
[[nodiscard]] Lines recovery(const Settings& settings);
// Resident memory for each retained sample and of an idle daemon, against a stock writer.
[[nodiscard]] Lines memory(const Settings& settings);
// What a sample takes on the disk, and how much is written for it.
[[nodiscard]] Lines disk(const Settings& settings);
// What a kept topic writes to the block device, with and without a flush interval.
[[nodiscard]] Lines wear(const Settings& settings);
// One sample at a time, each acknowledged, against fdatasync of an append.
[[nodiscard]] Lines latency(const Settings& settings);
// The use of a processor when nothing is published.
[[nodiscard]] Lines rest(const Settings& settings);
// A 16 MB map to a late reader of each vendor: on the network as it is, with small socket buffers,
// and with packet loss too. `target` is for Cyclone DDS.
[[nodiscard]] Lines late_join_map(const Settings& settings, std::string_view row, double target);
[[nodiscard]] Lines map_with_small_buffers(const Settings& settings);
[[nodiscard]] Lines map_with_loss(const Settings& settings);
// Late Fast DDS readers in LARGE_DATA mode, against a live writer in that mode.
[[nodiscard]] Lines late_join_over_tcp(const Settings& settings);
// What crash cover adds to the latency of a live subscriber, against a second stock subscriber.
[[nodiscard]] Lines live_map(const Settings& settings);
// A 16 MB map to a late reader on another host, against the rate of the link.
[[nodiscard]] Lines map_over_a_link(const Settings& settings);
// The datagrams and the time of a launch, against the same beside two idle stock participants.
[[nodiscard]] Lines large_launch(const Settings& settings);
// The daemon's memory and files after 1,000 launches, against those after 10.
[[nodiscard]] Lines repeated_launches(const Settings& settings);
// A late reader's time to the right state of a small table beside a live writer.
[[nodiscard]] Lines small_table(const Settings& settings);
// The points of the curves that have a target: a late join to 2,000 topics, and 200 late readers.
[[nodiscard]] Lines many_topics(const Settings& settings);
[[nodiscard]] Lines many_readers(const Settings& settings);
// The daemon's peak memory for a 160 MB map, against the map's size.
[[nodiscard]] Lines memory_for_map(const Settings& settings);
// The daemon's processor time for ten times as many topics, nodes and writers.
[[nodiscard]] Lines growth(const Settings& settings);
// The longest pause of the event loop during `status` with 2,000 topics, against the whole request.
[[nodiscard]] Lines status_pause(const Settings& settings);
// The web page of a 16 MB map with one pin, against `export --map` of both.
[[nodiscard]] Lines map_page(const Settings& settings);
// Commands among a hundred times as many topics.
[[nodiscard]] Lines commands_among_topics(const Settings& settings);
// Commands on a 16 MB map, against programs that do the same work.
[[nodiscard]] Lines commands_on_a_map(const Settings& settings);
// The library's serve() for ten times as many topics.
[[nodiscard]] Lines library_serve(const Settings& settings);
// wait_for_history of ten times as many readers.
[[nodiscard]] Lines client_headers(const Settings& settings);
// A second daemon's catch-up of ten times as many topics, and its memory for a 160 MB map.
[[nodiscard]] Lines second_daemon(const Settings& settings);

}  // namespace durability::bench
