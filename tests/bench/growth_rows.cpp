// R12 and R13: how the daemon's work grows with a robot. The nodes are models in this process,
// because hundreds of stock processes would measure how they discover each other.
#include "numbers.hpp"
#include "rows.hpp"
#include "sim/udp_peers.hpp"
#include "tool_steps.hpp"

#include "base/clock.hpp"
#include "control/client.hpp"
#include "support/ros_graph.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <stdexcept>

namespace durability::bench {
namespace {

struct RobotShape {
    std::string_view what;
    unsigned nodes{1};
    unsigned topics_of_node{1};
    std::string_view shared_topic{};  // empty: each writer has a topic of its own
    bool is_covered{false};           // by the packaged rules; otherwise all is kept
    bool crashes{false};              // before the late join; an uncovered node exits otherwise

    [[nodiscard]] RobotShape divided(unsigned divisor) const {
        RobotShape smaller = *this;
        unsigned& count = nodes > 1 ? smaller.nodes : smaller.topics_of_node;
        count = std::max(count / divisor, 2U);
        return smaller;
    }
};

constexpr RobotShape robot_with_many_topics{"topics", 1, 2'000};

class ModelRobot {
  public:
    ModelRobot(const Settings& settings, const RobotShape& shape)
        : shape_(shape),
          world_(settings.directory, {.has_packaged_rules = shape.is_covered}),
          peers_(standard_port_base, 0, world_.domain()) {
        peers_.keep_apart();
        world_.start_daemon();
        // A node that is older than the daemon takes other paths.
        peers_.run(1s);
        std::ignore = take_cpu_ms();
    }

    [[nodiscard]] const World& world() const { return world_; }

    // Both return the daemon's processor time in milliseconds.
    double record() {
        for (unsigned node = 0; node < shape_.nodes; ++node)
            start_node(node);
        need([&] {
            return std::ranges::all_of(writers_, [](const test::ModelWriter* writer) {
                return writer->matched() > 0 && writer->all_acknowledged();
            });
        });
        return take_cpu_ms();
    }

    double join_late() {
        // One node stays, so that its launch still runs.
        for (test::Application* node : std::span(nodes_).subspan(shape_.crashes ? 1 : 0))
            shape_.crashes ? peers_.kill(*node) : peers_.end(*node);
        test::Application& listener = peers_.start(vendor::eclipse);
        std::vector<const test::AppReader*> readers;
        for (unsigned index = 0; index < (shape_.shared_topic.empty() ? writers_.size() : 1);
             ++index)
            readers.push_back(&listener.create_reader(choice(index), system_now()));
        need([&] {
            std::size_t samples = shape_.crashes ? shape_.topics_of_node : 0;
            for (const test::AppReader* reader : readers)
                samples += reader->count();
            return samples >= writers_.size();
        });
        return take_cpu_ms();
    }

    // Milliseconds from one write to its acknowledgement.
    double round_trip() {
        const auto started = Clock::now();
        nodes_.front()->write(*writers_.front(), system_now(), 100);
        need([&] { return writers_.front()->all_acknowledged(); });
        return std::chrono::duration<double, std::milli>(Clock::now() - started).count();
    }

  private:
    [[nodiscard]] test::EndpointChoice choice(std::size_t index) const {
        if (shape_.shared_topic.empty()) return {.topic = fmt::format("rt/state_{}", index)};
        return {.topic = std::string(shape_.shared_topic),
                .type = "tf2_msgs::msg::dds_::TFMessage_"};
    }

    void start_node(unsigned number) {
        test::Application& node = *nodes_.emplace_back(&peers_.start(vendor::eclipse));
        test::ModelWriter& graph =
            node.create_writer({.topic = "ros_discovery_info",
                                .type = "rmw_dds_common::msg::dds_::ParticipantEntitiesInfo_"},
                               system_now());
        const std::string name = fmt::format("node_{}", number);
        std::vector<Guid> guids;
        for (unsigned topic = 0; topic < shape_.topics_of_node; ++topic) {
            test::ModelWriter& writer = node.create_writer(choice(writers_.size()), system_now());
            node.say(writer, test::transform_message({name}), system_now());
            writers_.push_back(&writer);
            guids.push_back(writer.guid());
        }
        if (shape_.is_covered)
            node.say(graph,
                     test::participant_info(node.prefix(), {{"/", name, {}, guids}}),
                     system_now());
        peers_.run(5ms);
    }

    double take_cpu_ms() {
        const double total = world_.daemon().cpu_seconds().value() * 1e3;
        return total - std::exchange(cpu_ms_, total);
    }

    void need(const std::function<bool()>& done) {
        if (!peers_.run_until(done, living_patience))
            throw std::runtime_error(
                fmt::format("timeout with {} {}", writers_.size(), shape_.what));
    }

    RobotShape shape_;
    World world_;
    test::Peers peers_;
    std::vector<test::Application*> nodes_;
    std::vector<test::ModelWriter*> writers_;
    double cpu_ms_{0};
};

// Of the recording and of the late join.
std::array<double, 2> cpu_ms_for(const Settings& settings, const RobotShape& shape) {
    std::vector<double> recording;
    std::vector<double> joining;
    for (std::size_t run = 0; run < settings.runs; ++run) {
        ModelRobot robot(settings, shape);
        recording.push_back(robot.record());
        joining.push_back(robot.join_late());
    }
    return {median(recording), median(joining)};
}

}  // namespace

Lines growth(const Settings& settings) {
    constexpr double target = 12;
    Lines lines;
    for (const RobotShape& full :
         {robot_with_many_topics,
          {"nodes under crash cover", 200, 3, "", true, true},
          {"writers of one topic", 200, 1, "alarms"},
          {"crashed writers of tf_static", 200, 1, "rt/tf_static", true, true}}) {
        const RobotShape shape = full.divided(settings.divisor);
        const auto small = cpu_ms_for(settings, shape.divided(10));
        const auto large = cpu_ms_for(settings, shape);
        for (const std::size_t part : {0U, 1U}) {
            const double times = large.at(part) / small.at(part);
            lines.push_back({"R12",
                             fmt::format("processor time for {}, {} {}",
                                         part == 0 ? "recording" : "a late join",
                                         grouped(std::max(shape.nodes, shape.topics_of_node)),
                                         shape.what),
                             fmt::format("a tenth of them {:.1f} ms", small.at(part)),
                             fmt::format("{:.1f} ms, {:.1f} times", large.at(part), times),
                             fmt::format("{:.2f}", 10 / times),
                             fmt::format("{:.0f} times at most", target),
                             at_most(times, target)});
        }
    }
    return lines;
}

Lines status_pause(const Settings& settings) {
    constexpr double target = 0.25;
    ModelRobot robot(settings, robot_with_many_topics.divided(settings.divisor));
    std::ignore = robot.record();
    const std::string socket = socket_of(robot.world());
    std::vector<double> requests;
    std::vector<double> pauses;
    for (std::size_t run = 0; run < 3 * settings.runs; ++run) {
        auto request = std::async(std::launch::async, [&] {
            const auto started = Clock::now();
            if (const auto reply =
                    control::exchange(socket, control::Request{control::Command::status}, 10s);
                !reply)
                throw std::runtime_error(reply.error().text());
            return std::chrono::duration<double, std::milli>(Clock::now() - started).count();
        });
        double& longest = pauses.emplace_back(0);
        while (request.wait_for(1ms) != std::future_status::ready)
            longest = std::max(longest, robot.round_trip());
        requests.push_back(request.get());
    }
    const double share = median(pauses) / median(requests);
    return {{"R13",
             "slowest acknowledgement during status, many topics",
             fmt::format("the whole request {:.0f} ms", median(requests)),
             fmt::format("{:.0f} ms, {:.2f} of it", median(pauses), share),
             fmt::format("{:.2f}", 1 / share),
             fmt::format("{:.2f} at most", target),
             at_most(share, target)}};
}

}  // namespace durability::bench
